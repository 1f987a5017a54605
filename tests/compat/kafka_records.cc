// SPDX-License-Identifier: Apache-2.0
#include "tests/compat/kafka_records.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>

namespace weir::compat {
namespace {

constexpr int kWaitMs = 30'000;

using RecordList = std::unique_ptr<rd_kafka_topic_partition_list_t,
                                   decltype(&rd_kafka_topic_partition_list_destroy)>;

RecordList ListOf(const std::string& topic, int32_t first, int32_t last, int64_t offset) {
  RecordList list(rd_kafka_topic_partition_list_new(1), &rd_kafka_topic_partition_list_destroy);
  for (int32_t i = first; i <= last; ++i) {
    rd_kafka_topic_partition_list_add(list.get(), topic.c_str(), i)->offset = offset;
  }
  return list;
}

std::optional<std::string> TextOf(const void* bytes, size_t size) {
  if (bytes == nullptr) return std::nullopt;
  return std::string(static_cast<const char*>(bytes), size);
}

// Not null where there is text, even none.
const char* BytesOf(const std::optional<std::string>& text) {
  return text ? text->data() : nullptr;
}
size_t SizeOf(const std::optional<std::string>& text) { return text ? text->size() : 0; }

KafkaRecord RecordOf(const rd_kafka_message_t& message) {
  KafkaRecord record{.partition = message.partition,
                     .key = TextOf(message.key, message.key_len),
                     .value = TextOf(message.payload, message.len),
                     .timestamp_ms = rd_kafka_message_timestamp(&message, nullptr)};
  rd_kafka_headers_t* headers = nullptr;
  if (rd_kafka_message_headers(&message, &headers) != RD_KAFKA_RESP_ERR_NO_ERROR) return record;
  const char* name = nullptr;
  const void* value = nullptr;
  size_t size = 0;
  for (size_t i = 0; rd_kafka_header_get_all(headers, i, &name, &value, &size) == 0; ++i) {
    record.headers.emplace_back(name, TextOf(value, size));
  }
  return record;
}

}  // namespace

KafkaHandle OpenKafka(rd_kafka_type_t type, const KafkaSettings& settings, rd_kafka_conf_t* conf) {
  char why[256];
  for (const auto& [name, value] : settings) {
    CHECK_EQ(rd_kafka_conf_set(conf, name.c_str(), value.c_str(), why, sizeof why),
             RD_KAFKA_CONF_OK)
        << why;
  }
  rd_kafka_t* made = rd_kafka_new(type, conf, why, sizeof why);
  CHECK(made != nullptr) << why;
  return {made, &rd_kafka_destroy};
}

KafkaProducer::KafkaProducer(const std::string& bootstrap, KafkaSettings settings)
    : kafka_(nullptr, &rd_kafka_destroy) {
  settings["bootstrap.servers"] = bootstrap;
  rd_kafka_conf_t* conf = rd_kafka_conf_new();
  rd_kafka_conf_set_opaque(conf, this);
  rd_kafka_conf_set_dr_msg_cb(conf, &KafkaProducer::Settle);
  kafka_ = OpenKafka(RD_KAFKA_PRODUCER, settings, conf);
}

// What is not settled by then is of no interest to anybody.
KafkaProducer::~KafkaProducer() {
  rd_kafka_purge(kafka_.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
  rd_kafka_flush(kafka_.get(), kWaitMs);
}

void KafkaProducer::Settle(rd_kafka_t*, const rd_kafka_message_t* record, void* self) {
  auto& producer = *static_cast<KafkaProducer*>(self);
  if (record->err == RD_KAFKA_RESP_ERR_NO_ERROR) {
    ++producer.acknowledged_[record->partition];
  } else if (producer.trouble_.empty()) {
    producer.trouble_ = rd_kafka_err2str(record->err);
  }
}

std::string KafkaProducer::BeginTransaction() {
  rd_kafka_error_t* error = rd_kafka_init_transactions(kafka_.get(), 60'000);
  if (error == nullptr) error = rd_kafka_begin_transaction(kafka_.get());
  if (error == nullptr) return "";
  std::string words = rd_kafka_error_string(error);
  rd_kafka_error_destroy(error);
  return words;
}

void KafkaProducer::Send(const std::string& topic, const KafkaRecord& record) {
  rd_kafka_headers_t* headers = rd_kafka_headers_new(record.headers.size());
  for (const auto& [name, value] : record.headers) {
    rd_kafka_header_add(headers, name.data(), static_cast<ssize_t>(name.size()), BytesOf(value),
                        static_cast<ssize_t>(SizeOf(value)));
  }
  while (true) {
    const rd_kafka_resp_err_t error = rd_kafka_producev(
        kafka_.get(), RD_KAFKA_V_TOPIC(topic.c_str()), RD_KAFKA_V_PARTITION(record.partition),
        RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
        RD_KAFKA_V_KEY(BytesOf(record.key), SizeOf(record.key)),
        RD_KAFKA_V_VALUE(const_cast<char*>(BytesOf(record.value)), SizeOf(record.value)),
        RD_KAFKA_V_TIMESTAMP(record.timestamp_ms), RD_KAFKA_V_HEADERS(headers), RD_KAFKA_V_END);
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return;
    if (error != RD_KAFKA_RESP_ERR__QUEUE_FULL) {
      if (trouble_.empty()) trouble_ = rd_kafka_err2str(error);
      return rd_kafka_headers_destroy(headers);
    }
    rd_kafka_poll(kafka_.get(), 100);
  }
}

const std::map<int32_t, int>& KafkaProducer::Acknowledged() {
  rd_kafka_poll(kafka_.get(), 1);
  return acknowledged_;
}

std::string KafkaProducer::Flush() {
  if (rd_kafka_flush(kafka_.get(), kWaitMs) != RD_KAFKA_RESP_ERR_NO_ERROR && trouble_.empty()) {
    trouble_ = std::to_string(rd_kafka_outq_len(kafka_.get())) + " records are not settled";
  }
  return trouble_;
}

KafkaReader::KafkaReader(const std::string& bootstrap, std::string topic, int32_t partitions,
                         int64_t from)
    : topic_(std::move(topic)),
      kafka_(OpenKafka(RD_KAFKA_CONSUMER, {{"bootstrap.servers", bootstrap},
                                           {"group.id", "none"},
                                           {"enable.auto.commit", "false"},
                                           {"auto.offset.reset", "error"},
                                           {"check.crcs", "true"}})) {
  rd_kafka_poll_set_consumer(kafka_.get());
  const RecordList list = ListOf(topic_, 0, partitions - 1, from);
  CHECK_EQ(rd_kafka_assign(kafka_.get(), list.get()), RD_KAFKA_RESP_ERR_NO_ERROR);
}

KafkaReader::~KafkaReader() { rd_kafka_consumer_close(kafka_.get()); }

std::vector<KafkaRecord> KafkaReader::Read(size_t count) {
  std::vector<KafkaRecord> records;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(kWaitMs);
  while (records.size() < count && std::chrono::steady_clock::now() < deadline) {
    rd_kafka_message_t* message = rd_kafka_consumer_poll(kafka_.get(), 100);
    if (message == nullptr) continue;
    if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR) {
      records.push_back(RecordOf(*message));
    } else {
      trouble_ = rd_kafka_message_errstr(message);
    }
    rd_kafka_message_destroy(message);
  }
  return records;
}

int64_t KafkaReader::OffsetAt(int32_t partition, int64_t timestamp_ms) {
  const RecordList list = ListOf(topic_, partition, partition, timestamp_ms);
  const auto error = rd_kafka_offsets_for_times(kafka_.get(), list.get(), kWaitMs);
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) trouble_ = rd_kafka_err2str(error);
  return list->elems[0].offset;
}

std::pair<int64_t, int64_t> KafkaReader::Ends(int32_t partition) {
  std::pair<int64_t, int64_t> ends(-1, -1);
  const auto error = rd_kafka_query_watermark_offsets(kafka_.get(), topic_.c_str(), partition,
                                                      &ends.first, &ends.second, kWaitMs);
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) trouble_ = rd_kafka_err2str(error);
  return ends;
}

}  // namespace weir::compat
