// SPDX-License-Identifier: Apache-2.0
// Any broker that speaks Kafka's protocol, by librdkafka.
#include <glog/logging.h>
#include <librdkafka/rdkafka.h>

#include <atomic>
#include <chrono>
#include <sstream>
#include <thread>
#include <vector>

#include "bench/records/peer.h"

namespace weir::bench {
namespace {

constexpr int kWaitMs = 10'000;
constexpr int kPollMs = 100;
constexpr int16_t kProduceKey = 0;

void Set(rd_kafka_conf_t* conf, const std::string& key, const std::string& value) {
  char why[256];
  CHECK_EQ(rd_kafka_conf_set(conf, key.c_str(), value.c_str(), why, sizeof why), RD_KAFKA_CONF_OK)
      << why;
}

rd_kafka_t* Make(rd_kafka_type_t type, rd_kafka_conf_t* conf) {
  char why[256];
  rd_kafka_t* made = rd_kafka_new(type, conf, why, sizeof why);
  CHECK(made != nullptr) << why;
  return made;
}

rd_kafka_conf_t* ConfOf(const PeerConfig& config) {
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  Set(conf, "bootstrap.servers", config.bootstrap);
  // As Java's client has it.
  if (!config.uses_defaults) Set(conf, "socket.nagle.disable", "true");
  std::istringstream settings(config.settings);
  for (std::string key, value; getline(settings, key, '=') && getline(settings, value, ',');) {
    Set(conf, key, value);
  }
  return conf;
}

// Of all partitions of a topic, and in no group.
class Consumer {
 public:
  // A replay begins at offset 0, and gets a message without a record at each partition's end.
  // Any other consumer begins at the end.
  Consumer(const PeerConfig& config, bool is_replay) {
    rd_kafka_conf_t* conf = ConfOf(config);
    Set(conf, "enable.partition.eof", is_replay ? "true" : "false");
    // With a full queue it would rest for a second, and that would be measured.
    Set(conf, "queued.min.messages", "10000000");
    Set(conf, "queued.max.messages.kbytes", "2097151");
    client_ = Make(RD_KAFKA_CONSUMER, conf);
    topic_ = rd_kafka_topic_new(client_, config.topic.c_str(), nullptr);
    queue_ = rd_kafka_queue_new(client_);
    const struct rd_kafka_metadata* metadata = nullptr;
    auto failed = rd_kafka_metadata(client_, 0, topic_, &metadata, kWaitMs);
    CHECK_EQ(failed, 0) << rd_kafka_err2str(failed);
    partitions_ = metadata->topics[0].partition_cnt;
    rd_kafka_metadata_destroy(metadata);
    // Once a partition is being fetched, each lookup would wait behind a long poll.
    std::vector<int64_t> starts;
    for (int i = 0; i < partitions_; ++i) {
      starts.push_back(is_replay ? 0 : EndOffset(config.topic, i));
    }
    for (int i = 0; const int64_t from : starts) {
      CHECK_EQ(rd_kafka_consume_start_queue(topic_, i++, from, queue_), 0);
    }
  }
  ~Consumer() {
    for (int i = 0; i < partitions_; ++i) rd_kafka_consume_stop(topic_, i);
    rd_kafka_queue_destroy(queue_);
    rd_kafka_topic_destroy(topic_);
    rd_kafka_destroy(client_);
  }
  Consumer(const Consumer&) = delete;
  Consumer& operator=(const Consumer&) = delete;

  int partitions() const { return partitions_; }

  // Waits for one message, and takes all that are there with it. Returns their number.
  template <class Take>
  int Poll(int wait_ms, Take take) {
    auto each = [](rd_kafka_message_t* message, void* taker) {
      CHECK(message->err == 0 || message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF)
          << rd_kafka_message_errstr(message);
      (*static_cast<Take*>(taker))(*message);
    };
    return rd_kafka_consume_callback_queue(queue_, wait_ms, each, &take);
  }

 private:
  int64_t EndOffset(const std::string& topic, int partition) {
    int64_t start = 0;
    int64_t end = 0;
    const auto failed =
        rd_kafka_query_watermark_offsets(client_, topic.c_str(), partition, &start, &end, kWaitMs);
    CHECK_EQ(failed, 0) << rd_kafka_err2str(failed);
    return end;
  }

  rd_kafka_t* client_ = nullptr;
  rd_kafka_topic_t* topic_ = nullptr;
  rd_kafka_queue_t* queue_ = nullptr;
  int partitions_ = 0;
};

std::string_view ValueOf(const rd_kafka_message_t& message) {
  return {static_cast<const char*>(message.payload), message.len};
}

class LoneFollower : public Follower {
 public:
  explicit LoneFollower(const PeerConfig& config) : consumer_(config, false) {}

  void Poll(const std::function<void(std::string_view)>& seen) override {
    consumer_.Poll(kPollMs, [&](const rd_kafka_message_t& message) { seen(ValueOf(message)); });
  }
  int partitions() const override { return consumer_.partitions(); }

 private:
  Consumer consumer_;
};

// It commits its offsets when it closes, so the group's next load goes on from there.
class GroupFollower : public Follower {
 public:
  GroupFollower(const PeerConfig& config, const std::string& group) {
    rd_kafka_conf_t* conf = ConfOf(config);
    Set(conf, "group.id", group);
    Set(conf, "auto.offset.reset", "earliest");
    client_ = Make(RD_KAFKA_CONSUMER, conf);
    rd_kafka_poll_set_consumer(client_);
    rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(topics, config.topic.c_str(), RD_KAFKA_PARTITION_UA);
    CHECK_EQ(rd_kafka_subscribe(client_, topics), 0);
    rd_kafka_topic_partition_list_destroy(topics);
  }
  ~GroupFollower() override {
    rd_kafka_consumer_close(client_);
    rd_kafka_destroy(client_);
  }

  void Poll(const std::function<void(std::string_view)>& seen) override {
    rd_kafka_message_t* message = rd_kafka_consumer_poll(client_, kPollMs);
    if (message == nullptr) return;
    CHECK_EQ(message->err, 0) << rd_kafka_message_errstr(message);
    seen(ValueOf(*message));
    rd_kafka_message_destroy(message);
  }
  int partitions() const override {
    rd_kafka_topic_partition_list_t* assigned = nullptr;
    CHECK_EQ(rd_kafka_assignment(client_, &assigned), 0);
    const int count = assigned->cnt;
    rd_kafka_topic_partition_list_destroy(assigned);
    return count;
  }

 private:
  rd_kafka_t* client_ = nullptr;
};

void CountProduceRequests(rd_kafka_conf_t* conf, std::atomic<uint64_t>* count) {
  auto made = [](rd_kafka_t* client, const rd_kafka_conf_t*, void* counter, char*, size_t) {
    auto sent = [](rd_kafka_t*, int, const char*, int32_t, int16_t api, int16_t, int32_t, size_t,
                   void* requests) {
      if (api == kProduceKey) ++*static_cast<std::atomic<uint64_t>*>(requests);
      return RD_KAFKA_RESP_ERR_NO_ERROR;
    };
    return rd_kafka_interceptor_add_on_request_sent(client, "count", sent, counter);
  };
  CHECK_EQ(rd_kafka_conf_interceptor_add_on_new(conf, "count", made, count), 0);
}

void TuneProducer(rd_kafka_conf_t* conf, const PeerConfig& config) {
  Set(conf, "acks", "all");
  Set(conf, "enable.idempotence", config.is_idempotent ? "true" : "false");
  Set(conf, "linger.ms", std::to_string(config.linger_ms));
  Set(conf, "batch.size", std::to_string(config.batch_bytes));
  Set(conf, "batch.num.messages", "1000000");
  Set(conf, "queue.buffering.max.messages", "1000000");
  Set(conf, "queue.buffering.max.kbytes", std::to_string(config.buffer_bytes >> 10));
}

// Otherwise librdkafka waits for a timer of up to a second before it looks for the leaders. If the
// request fails, that timer still does.
void RequestMetadata(rd_kafka_t* client, rd_kafka_topic_t* topic) {
  const struct rd_kafka_metadata* metadata = nullptr;
  if (rd_kafka_metadata(client, 0, topic, &metadata, 200) == 0) rd_kafka_metadata_destroy(metadata);
}

class KafkaPeer : public Peer {
 public:
  KafkaPeer(const PeerConfig& config, Settled settled)
      : config_(config), settled_(std::move(settled)) {
    rd_kafka_conf_t* conf = ConfOf(config_);
    CountProduceRequests(conf, &requests_);
    if (!config_.uses_defaults) TuneProducer(conf, config_);
    rd_kafka_conf_set_opaque(conf, this);
    rd_kafka_conf_set_dr_msg_cb(conf,
                                [](rd_kafka_t*, const rd_kafka_message_t* message, void* self) {
                                  auto tag = reinterpret_cast<uintptr_t>(message->_private);
                                  static_cast<KafkaPeer*>(self)->settled_(tag, message->err == 0);
                                });
    producer_ = Make(RD_KAFKA_PRODUCER, conf);
    topic_ = rd_kafka_topic_new(producer_, config_.topic.c_str(), nullptr);
    RequestMetadata(producer_, topic_);
    poller_ = std::thread([this] {
      while (!ended_) rd_kafka_poll(producer_, 100);
    });
  }

  ~KafkaPeer() override {
    ended_ = true;
    poller_.join();
    rd_kafka_topic_destroy(topic_);
    rd_kafka_destroy(producer_);
  }

  void Send(uint64_t tag, std::string_view key, std::string_view value) override {
    int sent = rd_kafka_produce(
        topic_, RD_KAFKA_PARTITION_UA, RD_KAFKA_MSG_F_COPY | RD_KAFKA_MSG_F_BLOCK,
        const_cast<char*>(value.data()), value.size(), key.empty() ? nullptr : key.data(),
        key.size(), reinterpret_cast<void*>(tag));
    CHECK_EQ(sent, 0) << rd_kafka_err2str(rd_kafka_last_error());
  }

  void Drain() override { CHECK_EQ(rd_kafka_flush(producer_, 120'000), 0); }

  void Read(const Arrived& arrived) override {
    Consumer consumer(config_, true);
    const auto end =
        std::chrono::steady_clock::now() + std::chrono::duration<double>(config_.read_seconds);
    for (int open = consumer.partitions(); open > 0;) {
      uint64_t records = 0;
      uint64_t bytes = 0;
      const int count = consumer.Poll(kWaitMs, [&](const rd_kafka_message_t& message) {
        if (message.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
          --open;
        } else {
          ++records;
          bytes += message.len;
        }
      });
      CHECK_GT(count, 0) << "nothing came for " << kWaitMs << " ms";
      if (records > 0) arrived(records, bytes);
      if (config_.read_seconds > 0 && std::chrono::steady_clock::now() > end) break;
    }
  }

  uint64_t requests() const override { return requests_; }

 private:
  const PeerConfig config_;
  const Settled settled_;
  rd_kafka_t* producer_ = nullptr;
  rd_kafka_topic_t* topic_ = nullptr;
  std::atomic<uint64_t> requests_ = 0;
  std::atomic<bool> ended_ = false;
  std::thread poller_;
};

}  // namespace

std::unique_ptr<Peer> MakeKafka(const PeerConfig& config, Peer::Settled settled) {
  return std::make_unique<KafkaPeer>(config, std::move(settled));
}

std::unique_ptr<Follower> MakeFollower(const PeerConfig& config, const std::string& group) {
  if (group.empty()) return std::make_unique<LoneFollower>(config);
  return std::make_unique<GroupFollower>(config, group);
}

}  // namespace weir::bench
