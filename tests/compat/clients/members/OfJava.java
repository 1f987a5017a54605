// SPDX-License-Identifier: Apache-2.0
// A member of a group by Kafka's own client for Java.
import static java.lang.System.getenv;

import java.io.FileReader;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

public final class OfJava implements ConsumerRebalanceListener {
  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> some) {
    for (var each : some) tell("assigned %s %d", each.topic(), each.partition());
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> some) {
    for (var each : some) tell("revoked %s %d", each.topic(), each.partition());
  }

  private static void tell(String format, Object... words) {
    System.out.print(getenv("NAME") + " " + format.formatted(words) + "\n");
  }

  private static Map<String, Object> classic(Class<?> assignor) {
    return Map.of("group.protocol", "classic", "partition.assignment.strategy", assignor.getName(),
        "session.timeout.ms", getenv("SESSION_MS"), "heartbeat.interval.ms", 300);
  }

  private static Map<String, Object> settings() throws IOException {
    Map<String, Object> settings = new HashMap<>(switch (getenv("PROTOCOL")) {
      case "eager" -> classic(RangeAssignor.class);
      case "cooperative" -> classic(CooperativeStickyAssignor.class);
      default -> Map.of("group.protocol", "consumer");
    });
    settings.put("bootstrap.servers", getenv("SERVERS"));
    settings.put("group.id", getenv("GROUP"));
    settings.put("auto.offset.reset", getenv("RESET"));
    settings.put("auto.commit.interval.ms", 200);
    settings.put("isolation.level", "read_committed");
    if (!getenv("INSTANCE").isEmpty()) settings.put("group.instance.id", getenv("INSTANCE"));
    if (getenv("LOGIN_PROPERTIES") != null) {
      var login = new Properties();
      login.load(new FileReader(getenv("LOGIN_PROPERTIES")));
      login.forEach((key, value) -> settings.put((String) key, value));
    }
    return settings;
  }

  public static void main(String[] arguments) throws IOException {
    var dismissed = CompletableFuture.runAsync(() -> new Scanner(System.in).hasNext());
    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(settings(), text, text)) {
      String topic = getenv("TOPIC");
      if (topic.startsWith("^")) {
        consumer.subscribe(new SubscriptionPattern(topic), new OfJava());
      } else {
        consumer.subscribe(List.of(topic), new OfJava());
      }
      while (!dismissed.isDone()) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          tell("read %s %d %s", record.topic(), record.partition(), record.value());
        }
      }
    } catch (KafkaException failure) {
      tell("failed %s", failure);
    }
  }
}
