// SPDX-License-Identifier: Apache-2.0
// The calls of README.md by Kafka's own client for Java.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.FileReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public final class ByJava {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Map<String, Object> servers;
  private final Admin admin;
  private KafkaProducer<String, String> producer;
  private KafkaConsumer<String, String> consumer;
  private final List<Future<RecordMetadata>> sent = new ArrayList<>();

  private ByJava(String bootstrap) throws IOException {
    servers = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
    if (System.getenv("LOGIN_PROPERTIES") != null) {
      var login = new Properties();
      login.load(new FileReader(System.getenv("LOGIN_PROPERTIES")));
      login.forEach((key, value) -> servers.put((String) key, value));
    }
    admin = Admin.create(servers);
  }

  private Object answer(JsonNode call) throws Exception {
    String topic = call.path("topic").asText();
    int partition = call.path("partition").asInt();
    switch (call.get("do").asText()) {
      case "version":
        return version();
      case "open_writer":
        return openWriter(call);
      case "send":
        return send(topic, call.get("records"));
      case "flush":
        return flush();
      case "open_transactional":
        return openTransactional(call.get("name").asText());
      case "begin":
        producer.beginTransaction();
        return null;
      case "consumed":
        return consumed(call.get("name").asText(), topic, call.get("before").asLong());
      case "commit":
        producer.commitTransaction();
        return null;
      case "abort":
        producer.abortTransaction();
        return null;
      case "open_reader":
        return openReader(topic, call.get("offsets"));
      case "poll":
        return poll();
      case "ends":
        return ends(new TopicPartition(topic, partition));
      case "offset_at":
        return offsetAt(new TopicPartition(topic, partition), call.get("timestamp").asLong());
      case "create_topic":
        return createTopic(topic, call);
      case "delete_topic":
        return admin.deleteTopics(List.of(topic)).all().get();
      case "partitions":
        return partitions(topic);
      case "add_partitions":
        NewPartitions more = NewPartitions.increaseTo(call.get("count").asInt());
        return admin.createPartitions(Map.of(topic, more)).all().get();
      case "settings":
        return settings(topic);
      case "set":
        return set(topic, new ConfigEntry(call.get("name").asText(), call.get("value").asText()));
      case "delete_records":
        RecordsToDelete before = RecordsToDelete.beforeOffset(call.get("before").asLong());
        return admin.deleteRecords(Map.of(new TopicPartition(topic, partition), before))
            .all().get();
      case "nodes":
        return admin.describeCluster().nodes().get().size();
      default:
        throw new IllegalArgumentException(call.toString());
    }
  }

  private static Object version() throws Exception {
    Properties built = new Properties();
    built.load(Admin.class.getResourceAsStream("/kafka/kafka-version.properties"));
    return "kafka-clients " + built.getProperty("version");
  }

  private Object openWriter(JsonNode call) {
    if (producer != null) producer.close();
    Map<String, Object> settings = new HashMap<>(servers);
    settings.put("compression.type", call.get("codec").asText());
    settings.put("acks", call.get("acks").asText());
    settings.put("enable.idempotence", call.get("idempotent").asBoolean());
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    return null;
  }

  private Object send(String topic, JsonNode records) {
    for (JsonNode each : records) {
      Long timestamp = each.get("timestamp").isNull() ? null : each.get("timestamp").asLong();
      var record = new ProducerRecord<>(topic, each.get("partition").asInt(), timestamp,
          textOf(each.get("key")), textOf(each.get("value")));
      for (JsonNode header : each.get("headers")) {
        record.headers().add(header.get(0).asText(),
            header.get(1).asText().getBytes(StandardCharsets.UTF_8));
      }
      sent.add(producer.send(record));
    }
    return null;
  }

  private Object flush() throws Exception {
    producer.flush();
    List<Future<RecordMetadata>> settled = List.copyOf(sent);
    sent.clear();
    for (Future<RecordMetadata> each : settled) each.get();
    return null;
  }

  private Object openTransactional(String name) {
    Map<String, Object> settings = new HashMap<>(servers);
    settings.put("transactional.id", name);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return null;
  }

  private Object consumed(String group, String topic, long before) {
    Map<String, Object> settings = new HashMap<>(servers);
    settings.put("group.id", group);
    var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(before));
    var text = new StringDeserializer();
    try (var ofGroup = new KafkaConsumer<>(settings, text, text)) {
      producer.sendOffsetsToTransaction(offsets, ofGroup.groupMetadata());
    }
    return null;
  }

  private Object openReader(String topic, JsonNode offsets) {
    if (consumer != null) consumer.close();
    Map<String, Object> settings = new HashMap<>(servers);
    settings.put("auto.offset.reset", "none");
    consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    Map<TopicPartition, Long> from = new HashMap<>();
    for (var each : offsets.properties()) {
      from.put(new TopicPartition(topic, Integer.parseInt(each.getKey())),
          each.getValue().asLong());
    }
    consumer.assign(from.keySet());
    from.forEach(consumer::seek);
    return null;
  }

  private Object poll() {
    List<Object> read = new ArrayList<>();
    for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
      List<Object> headers = new ArrayList<>();
      for (Header header : record.headers()) {
        headers.add(List.of(header.key(), new String(header.value(), StandardCharsets.UTF_8)));
      }
      Map<String, Object> told = new HashMap<>();
      told.put("partition", record.partition());
      told.put("offset", record.offset());
      told.put("key", record.key());
      told.put("value", record.value());
      told.put("timestamp", record.timestamp());
      told.put("headers", headers);
      read.add(told);
    }
    return read;
  }

  private Object ends(TopicPartition one) {
    return List.of(consumer.beginningOffsets(List.of(one)).get(one),
        consumer.endOffsets(List.of(one)).get(one));
  }

  private Object offsetAt(TopicPartition one, long timestamp) {
    var found = consumer.offsetsForTimes(Map.of(one, timestamp)).get(one);
    return found == null ? null : found.offset();
  }

  private Object createTopic(String topic, JsonNode call) throws Exception {
    Map<String, String> settings = new HashMap<>();
    for (var each : call.get("settings").properties()) {
      settings.put(each.getKey(), each.getValue().asText());
    }
    NewTopic made = new NewTopic(topic, call.get("partitions").asInt(),
        (short) call.get("replicas").asInt());
    return admin.createTopics(List.of(made.configs(settings))).all().get();
  }

  private Object partitions(String topic) throws Exception {
    if (!admin.listTopics().names().get().contains(topic)) return 0;
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions()
        .size();
  }

  private Object settings(String topic) throws Exception {
    ConfigResource asked = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Map<String, String> told = new HashMap<>();
    for (ConfigEntry entry : admin.describeConfigs(List.of(asked)).all().get().get(asked)
        .entries()) {
      told.put(entry.name(), entry.value());
    }
    return told;
  }

  private Object set(String topic, ConfigEntry entry) throws Exception {
    var change = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  private static String textOf(JsonNode node) {
    return node.isNull() ? null : node.asText();
  }

  public static void main(String[] arguments) throws Exception {
    PrintStream answers = System.out;
    // What a library prints is no answer.
    System.setOut(System.err);
    ByJava client = new ByJava(arguments[0]);
    var calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = calls.readLine(); line != null; line = calls.readLine()) {
      Map<String, Object> told = new HashMap<>();
      try {
        told.put("said", client.answer(JSON.readTree(line)));
      } catch (Exception failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        told.put("failed", cause.toString());
      }
      answers.println(JSON.writeValueAsString(told));
    }
    // Threads of the client's would keep it.
    System.exit(0);
  }
}
