// SPDX-License-Identifier: Apache-2.0
// The applications that move.py moves from Kafka to Weir. It reads one command a line, and prints
// one line when that is done. A failed check, in any thread, ends the process.
//
// Orders have the ids 0, 1, 2 and so on. Every reader must see each of them exactly once.

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

public class Applications {
  static final int KEYS = 10;
  static final int ORDERS_PER_TRANSACTION = 20;
  // Above any epoch that a new partition reaches by the test's kills alone.
  static final int RAISED_EPOCH = 12;
  static final Duration POLL = Duration.ofMillis(100);
  static final Duration PATIENCE = Duration.ofMinutes(3);
  static final List<TopicPartition> ORDERS = partitionsOf("orders");

  /** What one reader has seen, in both clusters. */
  static class Ledger {
    final String reader;
    final Set<Integer> ids = ConcurrentHashMap.newKeySet();

    Ledger(String reader) {
      this.reader = reader;
    }

    void add(String id) {
      check(!id.equals("aborted"), reader + " has read an aborted record");
      check(ids.add(Integer.parseInt(id)), reader + " has read order " + id + " twice");
    }
  }

  /** A thread that repeats a step until it is stopped. */
  abstract static class Loop extends Thread {
    volatile boolean stops;

    abstract void step() throws Exception;

    abstract void end() throws Exception;

    @Override
    public void run() {
      try {
        while (!stops) step();
        end();
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }

    void finish() throws InterruptedException {
      stops = true;
      join();
    }
  }

  /** The transactional producer. It aborts every fifth transaction. */
  class Shop extends Loop {
    final KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            settings("transactional.id", "shop", "max.block.ms", "120000"),
            new StringSerializer(),
            new StringSerializer());
    int transactions;

    Shop() {
      producer.initTransactions();
    }

    void step() throws Exception {
      boolean aborts = ++transactions % 5 == 0;
      producer.beginTransaction();
      try {
        for (int id = ordered; id < ordered + ORDERS_PER_TRANSACTION; id++) {
          String value = aborts ? "aborted" : Integer.toString(id);
          producer.send(new ProducerRecord<>("orders", id % KEYS % 3, "k" + id % KEYS, value));
        }
        producer.flush();
        if (aborts) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
          ordered += ORDERS_PER_TRANSACTION;
        }
      } catch (TimeoutException e) {
        // The transaction's outcome is unknown, so the ledgers could not be judged.
        throw e;
      } catch (KafkaException e) {
        producer.abortTransaction();
      }
      Thread.sleep(100);
    }

    void end() {
      producer.close();
    }
  }

  /** A member of a consumer group. Its commits carry the leader epochs of the records. */
  class Billing extends Loop {
    final KafkaConsumer<String, String> consumer = newConsumer("group.id", "billing");
    // A rebalance may repeat records. This hides that within one cluster, and not across the move.
    final Map<TopicPartition, Long> next = new HashMap<>();

    Billing() {
      consumer.subscribe(List.of("orders"));
    }

    void step() {
      ConsumerRecords<String, String> records = consumer.poll(POLL);
      for (ConsumerRecord<String, String> record : records) {
        TopicPartition partition = ORDERS.get(record.partition());
        if (record.offset() < next.getOrDefault(partition, 0L)) continue;
        next.put(partition, record.offset() + 1);
        billed.add(record.value());
      }
      if (!records.isEmpty()) consumer.commitAsync();
    }

    void end() {
      consumer.commitSync(PATIENCE);
      consumer.close();
    }
  }

  /** A consumer without a group that stores its own offsets, as Flink and Spark do. */
  class Warehouse extends Loop {
    final KafkaConsumer<String, String> consumer = newConsumer("auto.offset.reset", "none");

    Warehouse() {
      consumer.assign(ORDERS);
      for (TopicPartition each : ORDERS) consumer.seek(each, storedOffsets.getOrDefault(each, 0L));
    }

    void step() {
      for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
        shipped.add(record.value());
        storedOffsets.put(ORDERS.get(record.partition()), record.offset() + 1);
      }
    }

    void end() {
      consumer.close();
    }
  }

  /** Reads the whole output of the Streams application, and checks each count in it. */
  class Auditor extends Loop {
    final KafkaConsumer<String, String> consumer = newConsumer();
    final Ledger counted = new Ledger("the reader of totals");

    Auditor() {
      consumer.assign(partitionsOf("totals"));
    }

    void step() {
      for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
        String[] idAndCount = record.value().split(":");
        counted.add(idAndCount[0]);
        int expected = Integer.parseInt(idAndCount[0]) / KEYS + 1;
        check(Integer.parseInt(idAndCount[1]) == expected, "a wrong count: " + record);
      }
    }

    void end() {
      consumer.close();
    }
  }

  final Ledger billed = new Ledger("the group");
  final Ledger shipped = new Ledger("the consumer with its own offsets");
  final Map<TopicPartition, Long> storedOffsets = new ConcurrentHashMap<>();
  Map<TopicPartition, OffsetAndMetadata> committedAtSource;
  volatile int ordered;
  String bootstrap;
  Shop shop;
  Auditor auditor;
  List<Loop> readers;
  KafkaStreams streams;

  static void check(boolean holds, String otherwise) {
    if (!holds) throw new AssertionError(otherwise);
  }

  static void await(String what, Callable<Boolean> holds) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!holds.call()) {
      check(System.nanoTime() < deadline, "this never happened: " + what);
      Thread.sleep(POLL.toMillis());
    }
  }

  static List<TopicPartition> partitionsOf(String topic) {
    return IntStream.range(0, 3).mapToObj(index -> new TopicPartition(topic, index)).toList();
  }

  Properties settings(String... pairs) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", bootstrap);
    for (int i = 0; i < pairs.length; i += 2) settings.put(pairs[i], pairs[i + 1]);
    return settings;
  }

  KafkaConsumer<String, String> newConsumer(String... pairs) {
    Properties settings = settings(pairs);
    settings.putIfAbsent("auto.offset.reset", "earliest");
    settings.put("isolation.level", "read_committed");
    settings.put("enable.auto.commit", "false");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  /** Counts the orders of each key. Its state is in memory, so it comes from the changelog. */
  KafkaStreams newStreams() throws Exception {
    StreamsBuilder builder = new StreamsBuilder();
    builder
        .<String, String>stream("orders")
        .groupByKey()
        .aggregate(
            () -> ":0",
            (key, id, last) -> id + ":" + (Integer.parseInt(last.split(":")[1]) + 1),
            Materialized.<String, String>as(Stores.inMemoryKeyValueStore("counts"))
                .withCachingDisabled())
        .toStream()
        .to("totals");
    String serde = Serdes.StringSerde.class.getName();
    Properties settings = settings("application.id", "counter", "replication.factor", "3");
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("producer.transaction.timeout.ms", "60000");
    settings.put("default.key.serde", serde);
    settings.put("default.value.serde", serde);
    settings.put("state.dir", Files.createTempDirectory("streams").toString());
    return new KafkaStreams(builder.build(), settings);
  }

  Map<TopicPartition, OffsetAndMetadata> committed() throws Exception {
    try (Admin admin = Admin.create(settings())) {
      return admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get();
    }
  }

  void createUser(String user, String password) throws Exception {
    var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 8192);
    try (Admin admin = Admin.create(settings())) {
      var upsertion = new UserScramCredentialUpsertion(user, credential, password);
      admin.alterUserScramCredentials(List.of(upsertion)).all().get();
    }
  }

  /** Moves the leadership of the first partition round its replicas. */
  void raiseEpoch() throws Exception {
    TopicPartition partition = ORDERS.get(0);
    List<Integer> replicas = new ArrayList<>(List.of(0, 1, 2));
    try (Admin admin = Admin.create(settings())) {
      for (int elections = 0; elections < RAISED_EPOCH; ) {
        Collections.rotate(replicas, 1);
        var order = Optional.of(new NewPartitionReassignment(replicas));
        admin.alterPartitionReassignments(Map.of(partition, order)).all().get();
        try {
          admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).all().get();
          elections++;
        } catch (ExecutionException e) {
          // That replica leads already, or is not in sync.
          Thread.sleep(POLL.toMillis());
        }
      }
    }
  }

  void start() throws Exception {
    shop = new Shop();
    auditor = new Auditor();
    readers = List.of(new Billing(), new Warehouse(), auditor);
    streams = newStreams();
    shop.start();
    readers.forEach(Thread::start);
    streams.start();
  }

  void awaitReaders(int orders) throws Exception {
    for (Ledger ledger : List.of(billed, shipped, auditor.counted)) {
      await(ledger.reader + " has " + orders + " orders", () -> ledger.ids.size() >= orders);
    }
  }

  void stopReaders() throws Exception {
    check(streams.close(PATIENCE), "the Streams application does not stop");
    for (Loop reader : readers) reader.finish();
  }

  /** The readers stop first, so that they have records to read that were written at the source. */
  String leaveSource() throws Exception {
    stopReaders();
    int unread = ordered + 5 * ORDERS_PER_TRANSACTION;
    await("orders after the readers have stopped", () -> ordered >= unread);
    shop.finish();
    committedAtSource = committed();
    int epoch = committedAtSource.get(ORDERS.get(0)).leaderEpoch().orElse(-1);
    check(epoch >= RAISED_EPOCH, "the group has committed the leader epoch " + epoch);
    return ordered + " orders, of which the group has read " + billed.ids.size();
  }

  void compareOffsets() throws Exception {
    var here = committed();
    for (TopicPartition each : ORDERS) {
      boolean isEqual = here.get(each).offset() == committedAtSource.get(each).offset();
      check(isEqual, here + " differs from " + committedAtSource);
    }
  }

  /** A mirror drops an offset's epoch. A group that reads the copy commits the source's epochs. */
  void commitEpochs() throws Exception {
    try (Admin admin = Admin.create(settings())) {
      admin.alterConsumerGroupOffsets("billing", committedAtSource).all().get();
    }
    check(committed().equals(committedAtSource), "the leader epochs are not stored");
  }

  String finish() throws Exception {
    shop.finish();
    awaitReaders(ordered);
    stopReaders();
    for (Ledger ledger : List.of(billed, shipped, auditor.counted)) {
      check(ledger.ids.size() == ordered, ledger.reader + " has orders that were not committed");
      check(Collections.max(ledger.ids) == ordered - 1, ledger.reader + " lacks an order");
    }
    return ordered + " orders, each read once by all three";
  }

  String execute(String[] words) throws Exception {
    switch (words[0]) {
      case "use" -> bootstrap = words[1];
      case "create-user" -> createUser(words[1], words[2]);
      case "raise-epoch" -> raiseEpoch();
      case "start" -> start();
      case "advance" -> awaitReaders(ordered + 10 * ORDERS_PER_TRANSACTION);
      case "leave-source" -> {
        return leaveSource();
      }
      case "compare-offsets" -> compareOffsets();
      case "commit-epochs" -> commitEpochs();
      case "finish" -> {
        return finish();
      }
      default -> throw new IllegalArgumentException(words[0]);
    }
    return ordered + " orders";
  }

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> {
          failure.printStackTrace();
          System.out.println("FAILED " + failure);
          Runtime.getRuntime().halt(1);
        });
    Applications applications = new Applications();
    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = commands.readLine()) != null; ) {
      System.out.println("ok " + applications.execute(line.split(" ")));
    }
    Runtime.getRuntime().halt(0);
  }
}
