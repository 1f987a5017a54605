// SPDX-License-Identifier: Apache-2.0
package shop;

import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.stereotype.Component;

/** Bills each order at least once: Spring commits only after the listener has returned. */
@Component
class Billing {
  @KafkaListener(topics = Shop.ORDERS, groupId = "billing")
  void bill(
      @Header(name = KafkaHeaders.RECEIVED_KEY, required = false) String customer,
      @Payload Order order) {
    System.out.printf("billed %s %d cents for %s%n", customer, order.cents(), order.item());
  }
}
