package client;

import java.util.Arrays;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** `produce BODY...` publishes with confirms. `consume` fails on anything but a number. */
@SpringBootApplication
public class Client {
  private static final String QUEUE = System.getenv("MQ_QUEUE");

  public static void main(String[] args) {
    boolean consumes = args[0].equals("consume");
    var context = SpringApplication.run(Client.class, "--consumes=" + consumes);
    if (consumes) {
      return;
    }

    try (context) {
      context.getBean(RabbitTemplate.class).invoke(template -> {
        Arrays.stream(args).skip(1).forEach(body -> template.convertAndSend(QUEUE, body));
        template.waitForConfirmsOrDie(60_000);
        return null;
      });
    }
  }

  @Bean
  Queue queue() {
    return new Queue(QUEUE);
  }

  @RabbitListener(queues = "${MQ_QUEUE}", autoStartup = "${consumes}")
  void handle(String body) {
    System.out.println("handled " + Integer.parseInt(body));
  }
}
