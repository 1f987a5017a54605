// SPDX-License-Identifier: Apache-2.0
package shop;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Places an order. The producer's defaults are acks=all, idempotence and retries. */
public class Checkout {
  public static void main(String[] args) throws Exception {
    if (args.length != 3) {
      System.err.println("usage: Checkout CUSTOMER ITEM CENTS");
      System.exit(2);
    }
    var order = new Order(args[1], Long.parseLong(args[2]));
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(Shop.connection(), text, text)) {
      // send() only queues the record. get() waits for the broker, and throws if delivery fails.
      var stored = producer.send(new ProducerRecord<>(Shop.ORDERS, args[0], order.toJson())).get();
      System.out.printf(
          "stored in partition %d at offset %d%n", stored.partition(), stored.offset());
    }
  }
}
