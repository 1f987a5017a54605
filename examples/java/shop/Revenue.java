// SPDX-License-Identifier: Apache-2.0
package shop;

import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;

/** Sums each customer's orders exactly once, until Ctrl-C. */
public class Revenue {
  static Topology topology() {
    var builder = new StreamsBuilder();
    builder.stream(Shop.ORDERS, Consumed.with(Serdes.String(), Serdes.String()))
        .flatMapValues(json -> Order.parse(json).map(Order::cents).stream().toList())
        .groupByKey(Grouped.with(Serdes.String(), Serdes.Long()))
        .reduce(Long::sum, Materialized.as("totals"))
        .toStream()
        .peek((customer, cents) -> System.out.printf("%s has spent %d cents%n", customer, cents))
        .to(Shop.REVENUE, Produced.with(Serdes.String(), Serdes.Long()));
    return builder.build();
  }

  public static void main(String[] args) throws InterruptedException {
    var settings = Shop.connection();
    settings.put("application.id", "revenue");
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("state.dir", "target/state");

    var streams = new KafkaStreams(topology(), settings);
    var failed = new CountDownLatch(1);
    streams.setStateListener((state, _) -> {
      if (state == KafkaStreams.State.ERROR) {
        failed.countDown();
      }
    });
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
    failed.await();
    System.exit(1);
  }
}
