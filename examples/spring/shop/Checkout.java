// SPDX-License-Identifier: Apache-2.0
package shop;

import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;

/** Places the order on the command line, if there is one. */
@Component
class Checkout implements ApplicationRunner {
  private final KafkaTemplate<String, Order> kafka;

  Checkout(KafkaTemplate<String, Order> kafka) {
    this.kafka = kafka;
  }

  @Override
  public void run(ApplicationArguments arguments) throws Exception {
    var words = arguments.getNonOptionArgs();
    if (words.isEmpty()) {
      return;
    }
    if (words.size() != 3) {
      throw new IllegalArgumentException("usage: shop.jar [CUSTOMER ITEM CENTS]");
    }
    var order = new Order(words.get(1), Long.parseLong(words.get(2)));
    // send() only queues the record. get() waits for the broker, and throws if delivery fails.
    kafka.send(Shop.ORDERS, words.get(0), order).get();
  }
}
