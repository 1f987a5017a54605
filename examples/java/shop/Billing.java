// SPDX-License-Identifier: Apache-2.0
package shop;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Bills each order at least once, until Ctrl-C. */
public class Billing {
  private static volatile boolean isStopping;

  public static void main(String[] args) {
    var settings = Shop.connection();
    settings.put("group.id", "billing");
    settings.put("auto.offset.reset", "earliest");
    settings.put("enable.auto.commit", "false");

    // The JVM exits when the hook returns, so the hook waits for the last commit.
    var closed = new CompletableFuture<Void>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      isStopping = true;
      closed.join();
    }));

    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, text, text)) {
      consumer.subscribe(List.of(Shop.ORDERS));
      while (!isStopping) {
        var records = consumer.poll(Duration.ofMillis(500));
        if (!records.isEmpty()) {
          records.forEach(Billing::bill);
          commit(consumer);
        }
      }
    } finally {
      closed.complete(null);
    }
  }

  private static void bill(ConsumerRecord<String, String> record) {
    Order.parse(record.value()).ifPresentOrElse(
        order -> System.out.printf(
            "billed %s %d cents for %s%n", record.key(), order.cents(), order.item()),
        () -> System.err.printf(
            "skipped %d/%d: not an order%n", record.partition(), record.offset()));
  }

  private static void commit(Consumer<?, ?> consumer) {
    try {
      consumer.commitSync();
    } catch (CommitFailedException | RebalanceInProgressException | TimeoutException e) {
      System.err.println("not committed, so orders may be billed again: " + e.getMessage());
    }
  }
}
