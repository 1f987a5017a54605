// SPDX-License-Identifier: Apache-2.0
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** Sends a record through each of Testcontainers' two Kafka classes, and prints it. */
public class KafkaModules {
  public static void main(String[] arguments) throws Exception {
    var image = DockerImageName.parse(arguments[0]);
    try (var kafka = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"))) {
      kafka.withListener("kafka:19092").withNetwork(org.testcontainers.containers.Network.SHARED);
      kafka.start();
      roundTrip(kafka.getBootstrapServers(), "apache");
    }
    var confluent = image.asCompatibleSubstituteFor("confluentinc/cp-kafka");
    try (var kafka = new ConfluentKafkaContainer(confluent)) {
      kafka.start();
      roundTrip(kafka.getBootstrapServers(), "confluent");
    }
  }

  static void roundTrip(String servers, String value) throws Exception {
    Map<String, Object> config =
        Map.of("bootstrap.servers", servers, "group.id", "shop", "auto.offset.reset", "earliest");
    var serializer = new StringSerializer();
    try (var producer = new KafkaProducer<>(config, serializer, serializer)) {
      producer.send(new ProducerRecord<>("orders", value)).get();
    }
    var deserializer = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(config, deserializer, deserializer)) {
      consumer.subscribe(List.of("orders"));
      consumer.poll(Duration.ofSeconds(60)).forEach(each -> System.out.println(each.value()));
    }
  }
}
