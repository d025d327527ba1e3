package client;

import java.security.KeyStore;
import java.util.Arrays;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.springframework.amqp.core.AnonymousQueue;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.Declarables;
import org.springframework.amqp.core.FanoutExchange;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/**
 * `produce BODY...` publishes with confirms, and `broadcast BODY...` does so to a fanout exchange.
 * `consume` fails on anything but a number. `cas` prints how many CAs an HTTPS request trusts.
 */
@SpringBootApplication
public class Client {
  private static final String QUEUE = System.getenv("MQ_QUEUE");

  public static void main(String[] args) throws Exception {
    boolean consumes = args[0].equals("consume");
    var context = SpringApplication.run(Client.class, "--consumes=" + consumes);
    if (consumes) {
      return;
    }

    if (args[0].equals("cas")) {
      System.out.println("trusts " + countTrustedCas());
    }

    String exchange = args[0].equals("broadcast") ? "news" : "";
    try (context) {
      context.getBean(RabbitTemplate.class).invoke(template -> {
        Arrays.stream(args).skip(1).forEach(body -> template.convertAndSend(exchange, QUEUE, body));
        template.waitForConfirmsOrDie(60_000);
        return null;
      });
    }
  }

  static int countTrustedCas() throws Exception {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init((KeyStore) null);
    return ((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers().length;
  }

  @Bean
  static AnonymousQueue anonymous() {
    return new AnonymousQueue();
  }

  @Bean
  Declarables subscriptions(AnonymousQueue anonymous) {
    var news = new FanoutExchange("news");
    var notDurable = new Queue("transient", false);
    return new Declarables(
        news, notDurable, BindingBuilder.bind(anonymous).to(news), BindingBuilder.bind(notDurable).to(news));
  }

  @RabbitListener(queues = {"#{anonymous.name}", "transient"}, autoStartup = "${consumes}")
  void hear(String body) {
    System.out.println("heard " + body);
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
