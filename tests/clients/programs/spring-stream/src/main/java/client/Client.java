package client;

import java.util.function.Consumer;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Two consumers of `orders`. Only `handle` has a group, and it fails on anything but a number. */
@SpringBootApplication
public class Client {
  public static void main(String[] args) {
    SpringApplication.run(Client.class);
  }

  @Bean
  Consumer<byte[]> handle() {
    return body -> System.out.println("handled " + Integer.parseInt(new String(body)));
  }

  @Bean
  Consumer<byte[]> hear() {
    return body -> System.out.println("heard " + new String(body));
  }
}
