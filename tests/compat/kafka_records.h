// SPDX-License-Identifier: Apache-2.0
// Records to and from whoever speaks Kafka's protocol, by librdkafka, which knows nothing of Weir.
// One thread; every wait has an end.
#pragma once

#include <librdkafka/rdkafka.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace weir::compat {

using KafkaSettings = std::map<std::string, std::string>;
using KafkaHandle = std::unique_ptr<rd_kafka_t, decltype(&rd_kafka_destroy)>;

KafkaHandle OpenKafka(rd_kafka_type_t type, const KafkaSettings& settings,
                      rd_kafka_conf_t* conf = rd_kafka_conf_new());

// What may be null is distinct from what is empty.
struct KafkaRecord {
  int32_t partition = 0;
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  // 0: when it is sent.
  int64_t timestamp_ms = 0;

  friend bool operator==(const KafkaRecord&, const KafkaRecord&) = default;
};

class KafkaProducer {
 public:
  KafkaProducer(const std::string& bootstrap, KafkaSettings settings);
  ~KafkaProducer();
  KafkaProducer(const KafkaProducer&) = delete;
  KafkaProducer& operator=(const KafkaProducer&) = delete;

  // Its first; why not, or nothing.
  std::string BeginTransaction();
  void Send(const std::string& topic, const KafkaRecord& record);
  // How many records of each partition have been acknowledged.
  const std::map<int32_t, int>& Acknowledged();
  // Until all that was sent is settled; why a record was given up, or nothing.
  std::string Flush();

 private:
  static void Settle(rd_kafka_t*, const rd_kafka_message_t* record, void* self);

  std::map<int32_t, int> acknowledged_;
  std::string trouble_;
  KafkaHandle kafka_;
};

// Reads some partitions of a topic, which it chooses itself, from their first record on.
class KafkaReader {
 public:
  KafkaReader(const std::string& bootstrap, std::string topic, int32_t partitions,
              int64_t from = RD_KAFKA_OFFSET_BEGINNING);
  ~KafkaReader();
  KafkaReader(const KafkaReader&) = delete;
  KafkaReader& operator=(const KafkaReader&) = delete;

  // Fewer where no more come; `trouble` then says why, if it is known.
  std::vector<KafkaRecord> Read(size_t count);
  // The first one whose time is not before that.
  int64_t OffsetAt(int32_t partition, int64_t timestamp_ms);
  // That of the first record, and one past the last.
  std::pair<int64_t, int64_t> Ends(int32_t partition);

  const std::string& trouble() const { return trouble_; }

 private:
  const std::string topic_;
  std::string trouble_;
  KafkaHandle kafka_;
};

}  // namespace weir::compat
