// SPDX-License-Identifier: Apache-2.0
package shop;

import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

@SpringBootApplication
public class Shop {
  static final String ORDERS = "orders";

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  /** Spring's AdminClient creates this topic at the start, unless it exists. */
  @Bean
  NewTopic orders() {
    return TopicBuilder.name(ORDERS).partitions(3).build();
  }

  /**
   * Retries a failing listener without limit, where the default drops the order after ten attempts.
   * A record that cannot be deserialized is never retried.
   */
  @Bean
  DefaultErrorHandler errorHandler() {
    return new DefaultErrorHandler(
        (record, error) -> System.err.printf(
            "skipped %d/%d: not an order%n", record.partition(), record.offset()),
        new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS));
  }
}
