// A producer and a consumer that know nothing of the chart, apart from MQ_URL and MQ_QUEUE.
// Like most first programs, they declare a plain durable queue, and exit on any error.
//
//	client produce [BODY...]   publishes the bodies with confirms, or else five messages a second
//	client consume             acknowledges JSON, requeues "retry", and rejects anything else
//	client cas                 prints how many CAs an HTTPS request trusts
package main

import (
	"crypto/x509"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func main() {
	connection, err := amqp.Dial(os.Getenv("MQ_URL"))
	check(err)
	defer connection.Close()

	channel, err := connection.Channel()
	check(err)
	queue, err := channel.QueueDeclare(os.Getenv("MQ_QUEUE"), true, false, false, false, nil)
	check(err)

	switch os.Args[1] {
	case "produce":
		produce(channel, queue.Name, os.Args[2:])
	case "consume":
		consume(channel, queue.Name)
	case "cas":
		pool, err := x509.SystemCertPool()
		check(err)
		fmt.Println("trusts", len(pool.Subjects()))
	default:
		log.Fatalf("unknown command %q", os.Args[1])
	}
}

func produce(channel *amqp.Channel, queue string, bodies []string) {
	check(channel.Confirm(false))
	for _, body := range bodies {
		publish(channel, queue, body)
	}
	if len(bodies) > 0 {
		return
	}

	for number := 0; ; number++ {
		publish(channel, queue, fmt.Sprintf(`{"number": %d}`, number))
		time.Sleep(200 * time.Millisecond)
	}
}

func publish(channel *amqp.Channel, queue string, body string) {
	message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: []byte(body)}
	confirmation, err := channel.PublishWithDeferredConfirm("", queue, false, false, message)
	check(err)
	if !confirmation.Wait() {
		log.Fatalf("the broker did not confirm %s", body)
	}
	fmt.Println("confirmed", body)
}

func consume(channel *amqp.Channel, queue string) {
	check(channel.Qos(1, 0, false))
	deliveries, err := channel.Consume(queue, "", false, false, false, false, nil)
	check(err)

	for delivery := range deliveries {
		body := string(delivery.Body)
		if json.Valid(delivery.Body) {
			fmt.Println("handled", body)
			check(delivery.Ack(false))
			continue
		}

		fmt.Println("failed", body)
		requeue := body == "retry"
		check(delivery.Reject(requeue))
	}
	log.Fatal("the connection has closed")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
