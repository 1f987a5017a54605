// SPDX-License-Identifier: Apache-2.0
// A member of a share group by Kafka's own client for Java.
import static java.lang.System.getenv;

import java.io.FileReader;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

public final class ShareOfJava {
  private static final Map<AcknowledgeType, String> EVENTS =
      Map.of(AcknowledgeType.ACCEPT, "accepted", AcknowledgeType.RENEW, "renewed");
  private static boolean hasRenewed = false;

  private static void tell(String format, Object... words) {
    System.out.print(getenv("NAME") + " " + format.formatted(words) + "\n");
  }

  private static Properties settings() throws IOException {
    var settings = new Properties();
    String login = getenv("LOGIN_PROPERTIES");
    if (login != null) settings.load(new FileReader(login));
    settings.put("bootstrap.servers", getenv("SERVERS"));
    settings.put("group.id", getenv("GROUP"));
    settings.put("share.acknowledgement.mode", getenv("PROTOCOL"));
    return settings;
  }

  private static AcknowledgeType process(ConsumerRecord<String, String> record)
      throws InterruptedException {
    int count = record.deliveryCount().orElseThrow();
    tell("delivered %d %s %d", record.partition(), record.value(), count);
    if (record.value().equals("hang-once") && count == 1) Thread.sleep(Long.MAX_VALUE);
    if (record.value().equals("renew") && !hasRenewed) {
      // The next poll returns the record again.
      hasRenewed = true;
      return AcknowledgeType.RENEW;
    }
    return switch (record.value()) {
      case "release" -> AcknowledgeType.RELEASE;
      case "release-once" -> count == 1 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
      case "reject" -> AcknowledgeType.REJECT;
      default -> AcknowledgeType.ACCEPT;
    };
  }

  private static void work(KafkaShareConsumer<String, String> consumer)
      throws InterruptedException {
    Map<ConsumerRecord<String, String>, AcknowledgeType> types = new HashMap<>();
    for (var record : consumer.poll(Duration.ofMillis(100))) {
      types.put(record, process(record));
      if (getenv("PROTOCOL").equals("explicit")) consumer.acknowledge(record, types.get(record));
    }
    if (types.isEmpty()) return;
    consumer.commitSync().forEach((partition, error) -> {
      error.ifPresent(why -> tell("unconfirmed %d %s", partition.partition(), why.getClass()));
      types.forEach((record, type) -> {
        if (error.isEmpty() && record.partition() == partition.partition()
            && EVENTS.containsKey(type)) {
          tell("%s %d %s", EVENTS.get(type), record.partition(), record.value());
        }
      });
    });
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    var dismissed = CompletableFuture.runAsync(() -> new Scanner(System.in).hasNext());
    var text = new StringDeserializer();
    try (var consumer = new KafkaShareConsumer<>(settings(), text, text)) {
      consumer.subscribe(List.of(getenv("TOPIC")));
      while (!dismissed.isDone()) work(consumer);
    } catch (KafkaException | IllegalStateException failure) {
      tell("failed %s", failure);
    }
  }
}
