// SPDX-License-Identifier: Apache-2.0
// What Kafka's users have, unmodified, against three machines of real processes: librdkafka, on
// which clients of many languages stand, and kcat.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "tests/chaos/full_cluster.h"
#include "tests/compat/kafka_admin.h"
#include "tests/compat/kafka_records.h"

namespace weir::compat {
namespace {

using testing::HasSubstr;

constexpr char kKcat[] = "/usr/bin/kcat";
constexpr int kReplicas = 3;
// For records that say they are old.
const KafkaSettings kForever = {{"retention.ms", "-1"}};

class KafkaClients : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    cluster_ = new chaos::FullCluster;
    ASSERT_TRUE(cluster_->Found()) << cluster_->trouble();
  }
  static void TearDownTestSuite() {
    delete cluster_;
    cluster_ = nullptr;
  }

  std::string Write(const std::string& topic, const std::vector<KafkaRecord>& records,
                    const KafkaSettings& settings = {}) {
    KafkaProducer producer(kafka_, settings);
    for (const KafkaRecord& record : records) producer.Send(topic, record);
    return producer.Flush();
  }

  static chaos::Ended Kcat(std::vector<std::string> words, const std::string& input = "") {
    words.insert(words.begin(), {kKcat, "-b", cluster_->Kafka()});
    return chaos::Run(std::move(words), input);
  }

  static chaos::FullCluster* cluster_;
  const std::string kafka_ = cluster_->Kafka();
  KafkaAdmin admin_{kafka_};
};

chaos::FullCluster* KafkaClients::cluster_ = nullptr;

// What `ask` says, as soon as that is `wanted` or ten seconds have passed: each node learns of a
// change in its own time, and a client asks any of them.
template <class Wanted, class Ask>
Wanted Await(const Wanted& wanted, Ask ask) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  while (true) {
    Wanted said = ask();
    if (said == wanted || std::chrono::steady_clock::now() >= deadline) return said;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

// Every shape that a record can have, and one that is nearly as large as one may be.
std::vector<KafkaRecord> ShapesFor(int32_t partition) {
  std::string large(900'000, ' ');
  uint32_t state = 1;
  for (char& c : large) c = static_cast<char>((state = state * 1664525 + 1013904223) >> 24);
  return {
      {partition, "key", "value", {{"a", "1"}, {"a", "2"}, {"empty", ""}, {"null", {}}}, 1000},
      {partition, {}, "no key", {}, 3000},
      {partition, "", "", {}, 2000},
      {partition, "deleted", {}, {}, 4000},
      {partition, "large", large, {}, 5000},
  };
}

TEST_F(KafkaClients, ReadBackWhatTheyWroteInEveryCodec) {
  const std::vector<std::string> codecs = {"none", "gzip", "snappy", "lz4", "zstd"};
  const int32_t count = static_cast<int32_t>(codecs.size());
  ASSERT_EQ(admin_.CreateTopic("codecs", count, kReplicas, kForever), "");
  std::map<int32_t, std::vector<KafkaRecord>> written;
  size_t total = 0;
  for (int32_t i = 0; i < count; ++i) {
    written[i] = ShapesFor(i);
    total += written[i].size();
    EXPECT_EQ(Write("codecs", written[i], {{"compression.type", codecs[static_cast<size_t>(i)]}}),
              "");
  }
  KafkaReader reader(kafka_, "codecs", count);
  std::map<int32_t, std::vector<KafkaRecord>> read;
  for (const KafkaRecord& record : reader.Read(total)) read[record.partition].push_back(record);
  for (int32_t i = 0; i < count; ++i) {
    // Not EXPECT_EQ: it would print megabytes.
    EXPECT_TRUE(read[i] == written[i]) << codecs[static_cast<size_t>(i)] << ": " << read[i].size()
                                       << " records came; " << reader.trouble();
  }
}

// A client that does not trust a broker with a codec leaves it out, and says nothing.
TEST_F(KafkaClients, DoCompress) {
  ASSERT_EQ(admin_.CreateTopic("narrow", 1, kReplicas, {{"max.message.bytes", "20000"}}), "");
  const std::vector<KafkaRecord> records = {{.value = std::string(100'000, 'a')}};
  for (const char* codec : {"gzip", "snappy", "lz4", "zstd"}) {
    EXPECT_EQ(Write("narrow", records, {{"compression.type", codec}}), "") << codec;
  }
  EXPECT_THAT(Write("narrow", records), HasSubstr("too large"));
}

TEST_F(KafkaClients, WriteWithAnyAcks) {
  ASSERT_EQ(admin_.CreateTopic("acks", 1, kReplicas), "");
  const std::vector<KafkaRecord> records(100, KafkaRecord{.value = "one"});
  // A leader that is still opening the partition refuses records, and acks=0 does not retry.
  for (const char* acks : {"1", "all", "0"}) {
    EXPECT_EQ(Write("acks", records, {{"acks", acks}}), "") << acks;
  }
  EXPECT_EQ(Write("acks", records, {{"enable.idempotence", "true"}}), "");
  KafkaReader reader(kafka_, "acks", 1);
  EXPECT_EQ(reader.Read(4 * records.size()).size(), 4 * records.size()) << reader.trouble();
}

TEST_F(KafkaClients, FindOffsetsByTime) {
  ASSERT_EQ(admin_.CreateTopic("times", 1, kReplicas, kForever), "");
  std::vector<KafkaRecord> records;
  for (int64_t time : {1000, 2000, 3000}) records.push_back({.value = "v", .timestamp_ms = time});
  ASSERT_EQ(Write("times", records), "");
  KafkaReader reader(kafka_, "times", 1);
  EXPECT_EQ(reader.OffsetAt(0, 1500), 1);
  EXPECT_EQ(reader.OffsetAt(0, 3000), 2);
  EXPECT_EQ(reader.OffsetAt(0, 3001), RD_KAFKA_OFFSET_END);
  EXPECT_EQ(reader.Ends(0), std::pair(int64_t{0}, int64_t{3}));
  EXPECT_EQ(admin_.DeleteRecords("times", 0, 2), "");
  EXPECT_EQ(reader.Ends(0), std::pair(int64_t{2}, int64_t{3}));
  EXPECT_EQ(reader.trouble(), "");
}

TEST_F(KafkaClients, ManageTopics) {
  auto partitions = [&] { return admin_.Leaders("managed").size(); };
  auto setting = [&](const char* name) { return admin_.Settings("managed")[name]; };
  ASSERT_EQ(admin_.CreateTopic("managed", 1, kReplicas, {{"retention.ms", "3600000"}}), "");
  EXPECT_EQ(Await<std::string>("3600000", [&] { return setting("retention.ms"); }), "3600000");
  EXPECT_THAT(admin_.CreateTopic("managed", 1, kReplicas), HasSubstr("TOPIC_ALREADY_EXISTS"));
  EXPECT_THAT(admin_.CreateTopic("wide", 1, 9), HasSubstr("INVALID_REPLICATION_FACTOR"));

  EXPECT_EQ(admin_.SetSettings("managed", {{"cleanup.policy", "compact"}}), "");
  EXPECT_EQ(Await<std::string>("compact", [&] { return setting("cleanup.policy"); }), "compact");
  EXPECT_NE(setting("retention.ms"), "3600000") << "what is not named loses its value";
  EXPECT_THAT(admin_.SetSettings("managed", {{"cleanup.policy", "burn"}}),
              HasSubstr("INVALID_CONFIG"));

  EXPECT_EQ(admin_.AddPartitions("managed", 4), "");
  EXPECT_EQ(Await<size_t>(4, partitions), 4);
  EXPECT_EQ(admin_.DeleteTopic("managed"), "");
  EXPECT_EQ(Await<size_t>(0, partitions), 0);
  EXPECT_THAT(admin_.DeleteTopic("managed"), HasSubstr("UNKNOWN_TOPIC"));
}

TEST_F(KafkaClients, MayBeKcat) {
  ASSERT_EQ(admin_.CreateTopic("kcat", 1, kReplicas), "");
  const chaos::Ended wrote =
      Kcat({"-P", "-t", "kcat", "-p", "0", "-K:", "-H", "from=kcat", "-z", "lz4"}, "a:1\nb:2\n");
  EXPECT_EQ(wrote.code, 0) << wrote.output;
  const chaos::Ended read =
      Kcat({"-C", "-t", "kcat", "-p", "0", "-o", "beginning", "-e", "-q", "-f", "%o %k %s %h\n"});
  EXPECT_EQ(read.output, "0 a 1 from=kcat\n1 b 2 from=kcat\n");
  const chaos::Ended listed = Kcat({"-L", "-t", "kcat"});
  EXPECT_THAT(listed.output, HasSubstr("3 brokers:"));
  EXPECT_THAT(listed.output, HasSubstr("topic \"kcat\" with 1 partitions:"));
}

// Writes 0, 1, 2, ... to each partition of a topic, as fast as they are acknowledged.
class Numbers {
 public:
  static constexpr int32_t kPartitions = 6;

  Numbers(const std::string& bootstrap, std::string topic)
      : topic_(std::move(topic)), producer_(bootstrap, {{"enable.idempotence", "true"}}) {}

  // False if it takes more than half a minute.
  bool WriteUntilEachHas(int acknowledged) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (std::chrono::steady_clock::now() < deadline) {
      std::map<int32_t, int> settled = producer_.Acknowledged();
      bool done = true;
      for (int32_t i = 0; i < kPartitions; ++i) {
        done = done && settled[i] >= acknowledged;
        while (sent_[i] - settled[i] < kUnsettledMost) {
          producer_.Send(topic_, {.partition = i, .value = std::to_string(sent_[i]++)});
        }
      }
      if (done) return true;
    }
    return false;
  }

  std::string Flush() { return producer_.Flush(); }
  std::map<int32_t, int> sent() const { return sent_; }

 private:
  static constexpr int kUnsettledMost = 100;

  const std::string topic_;
  std::map<int32_t, int> sent_;
  KafkaProducer producer_;
};

TEST_F(KafkaClients, OfAGroupReadOnceWhatWasCommittedAndNothingThatWasAborted) {
  ASSERT_EQ(admin_.CreateTopic("ledger", 1, kReplicas), "");
  auto commit = [&](const std::string& line) {
    return Kcat({"-P", "-t", "ledger", "-X", "transactional.id=teller"}, line).code == 0 &&
           cluster_->AskUntil({"transaction", "describe", "teller"}, "CompleteCommit").empty();
  };
  auto read_on = [&] {
    return Kcat({"-q", "-e", "-X", "auto.offset.reset=earliest", "-G", "auditors", "ledger"})
        .output;
  };
  ASSERT_TRUE(commit("first\n"));
  KafkaProducer hanging(kafka_, {{"transactional.id", "sleeper"}});
  ASSERT_EQ(hanging.BeginTransaction(), "");
  hanging.Send("ledger", {.value = "never"});
  ASSERT_EQ(hanging.Flush(), "");
  ASSERT_TRUE(commit("second\n"));
  EXPECT_EQ(read_on(), "first\n");
  EXPECT_EQ(cluster_->Weir({"transaction", "abort", "sleeper"}).code, 0);
  EXPECT_EQ(cluster_->AskUntil({"transaction", "list"}, "CompleteAbort"), "");
  EXPECT_EQ(read_on(), "second\n");
  EXPECT_EQ(cluster_->AskUntil({"group", "seek", "auditors", "--to", "start"}, "OK"), "");
  EXPECT_EQ(read_on(), "first\nsecond\n");
}

// The machine whose node leads most of what `leaders` names.
size_t BusiestOf(const std::vector<int32_t>& leaders) {
  std::map<int32_t, int> led;
  for (int32_t leader : leaders) ++led[leader];
  const auto most = std::ranges::max_element(led, {}, [](const auto& each) { return each.second; });
  return static_cast<size_t>(most->first - 1);
}

TEST_F(KafkaClients, LoseAndDoubleNothingWhileANodeAndTheActiveControllerAreKilled) {
  ASSERT_EQ(admin_.CreateTopic("numbers", Numbers::kPartitions, kReplicas), "");
  Numbers numbers(kafka_, "numbers");
  KafkaReader reader(kafka_, "numbers", Numbers::kPartitions);
  std::vector<KafkaRecord> read;
  auto read_until = [&](size_t count) {
    for (KafkaRecord& record : reader.Read(count - read.size())) read.push_back(std::move(record));
  };
  ASSERT_TRUE(numbers.WriteUntilEachHas(1000));
  read_until(2000);

  const size_t busiest = BusiestOf(admin_.Leaders("numbers"));
  const size_t active = cluster_->ActiveController();
  ASSERT_LT(active, chaos::FullCluster::kMachines);
  cluster_->controller(active).Signal(SIGKILL);
  cluster_->node(busiest).Signal(SIGKILL);
  EXPECT_TRUE(numbers.WriteUntilEachHas(2000));
  EXPECT_EQ(admin_.CreateTopic("meanwhile", 1, 2), "");
  read_until(10'000);

  cluster_->StartController(active);
  cluster_->StartNode(busiest);
  EXPECT_TRUE(numbers.WriteUntilEachHas(3000));
  EXPECT_EQ(cluster_->AskUntil({"cluster", "health"}, ""), "");
  EXPECT_TRUE(numbers.WriteUntilEachHas(4000));
  EXPECT_EQ(numbers.Flush(), "");

  size_t sent = 0;
  for (const auto& [partition, count] : numbers.sent()) sent += static_cast<size_t>(count);
  read_until(sent);
  EXPECT_EQ(read.size(), sent) << reader.trouble();
  std::map<int32_t, int> next;
  for (const KafkaRecord& record : read) {
    ASSERT_EQ(record.value, std::to_string(next[record.partition]++)) << record.partition;
  }
}

}  // namespace
}  // namespace weir::compat
