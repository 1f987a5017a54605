// SPDX-License-Identifier: Apache-2.0
#include "cli/bench/trial.h"

#include <cstring>
#include <random>

#include "cli/command/access_errors.h"
#include "cli/words/quantity.h"

namespace weir::cli {
namespace {

// More than a batch, so that none holds the same bytes twice.
constexpr size_t kNoiseBytes = 1 << 20;
// Answers are timed when they are heard, so sending must leave the strand to them.
constexpr int kRecordsATurn = 256;
constexpr Duration kGrace = std::chrono::seconds(10);
// Timers are late by up to so much, which is not the cluster's latency: a record may go that early,
// and then counts from when it went.
constexpr Duration kEarly = std::chrono::milliseconds(1);

Bytes Noise(size_t size, uint64_t seed) {
  std::mt19937_64 chance(seed);
  std::string letters(size, 'a');
  for (char& c : letters) c = static_cast<char>('a' + chance() % 26);
  return Bytes::FromString(std::move(letters));
}

int64_t PayloadOf(const client::ReadRecord& record) {
  return static_cast<int64_t>((record.key ? record.key->size() : 0) +
                              (record.value ? record.value->size() : 0));
}

}  // namespace

Trial::Trial(Cluster& cluster, Config config, const std::map<PartitionIndex, Offset>& ends)
    : cluster_(cluster),
      config_(std::move(config)),
      id_(cluster.host.random.Next()),
      noise_(Noise(kNoiseBytes + config_.record_bytes, id_)),
      started_(cluster.host.clock.Now()) {
  const bool writes = config_.kind != Kind::kConsume;
  if (writes) {
    producer_.emplace(cluster.host, cluster.routing, config_.producer,
                      std::bind_front(&Trial::Settled, this));
    PumpAt({});
  }
  if (config_.kind == Kind::kProduce) return;
  using Start = client::ConsumerConfig::Start;
  client::Consumer::Events events;
  events.records = [this, writes](PartitionIndex, const std::vector<client::ReadRecord>& records) {
    writes ? CameBack(records) : Consumed(records);
  };
  events.end = [this](const Answer<void>& end) { end ? Stop() : Fail(end.error(), "read"); };
  consumer_.emplace(cluster.host, cluster.routing,
                    client::ConsumerConfig{.topic = config_.topic,
                                           .start = writes ? Start::kOffset : Start::kEarliest,
                                           .offsets = ends,
                                           .until_end = !writes},
                    std::move(events));
  consumer_->Start();
}

void Trial::PumpAt(Duration at) {
  if (std::exchange(is_pump_set_, true)) return;
  auto pump = lifetime_.Bind([this] { Pump(); });
  if (at <= elapsed()) return cluster_.host.strand.Post(std::move(pump));
  cluster_.host.strand.RunAt(started_ + at, std::move(pump));
}

void Trial::Pump() {
  is_pump_set_ = false;
  const WallTime timestamp = cluster_.host.clock.WallNow();
  for (int turn = 0; !is_stopped_ && producer_->has_room(); ++turn) {
    const Duration now = elapsed();
    const auto due = config_.schedule.DueAt(sent_, now, kGrace);
    if (!due) {
      is_behind_ = config_.schedule.rate > 0 && sent_ < config_.schedule.Total();
      return Stop();
    }
    if (*due - kEarly > now || turn == kRecordsATurn) return PumpAt(*due - kEarly);
    const Duration since = std::min(*due, now);
    if (sent_++ == measured_.records) waiting_since_ = now;
    producer_->Send(config_.topic, {.value = ValueDueAt(since),
                                    .timestamp = timestamp,
                                    .tag = static_cast<uint64_t>(since.count())});
  }
}

Bytes Trial::ValueDueAt(Duration due) const {
  Bytes value = noise_.Slice(static_cast<size_t>(sent_) * config_.record_bytes % kNoiseBytes,
                             config_.record_bytes);
  if (config_.kind == Kind::kProduce) return value;
  std::string stamped = value.ToString();
  const Stamp stamp{id_, due};
  std::memcpy(stamped.data(), &stamp, sizeof stamp);
  return Bytes::FromString(std::move(stamped));
}

void Trial::Settled(const client::effect::Settled& settled) {
  if (!settled.answer) return Fail(settled.answer.error(), "write");
  PumpAt({});
  if (config_.kind != Kind::kProduce) return;
  const Duration now = waiting_since_ = elapsed();
  for (const client::Record& record : settled.batch->records) {
    measured_.Add(now, now - Duration(record.tag), 1, static_cast<int64_t>(config_.record_bytes));
  }
}

void Trial::CameBack(const std::vector<client::ReadRecord>& records) {
  const Duration now = elapsed();
  for (const client::ReadRecord& record : records) {
    Stamp stamp{};
    if (!record.value || record.value->size() < sizeof stamp) continue;
    std::memcpy(&stamp, record.value->data(), sizeof stamp);
    if (stamp.trial != id_) continue;
    measured_.Add(now, now - stamp.due, 1, PayloadOf(record));
    waiting_since_ = now;
  }
}

void Trial::Consumed(const std::vector<client::ReadRecord>& records) {
  if (is_stopped_) return;
  const Duration now = elapsed();
  const int64_t count =
      std::min<int64_t>(std::ssize(records), config_.schedule.records - measured_.records);
  int64_t bytes = 0;
  for (int64_t i = 0; i < count; ++i) bytes += PayloadOf(records[static_cast<size_t>(i)]);
  measured_.Add(now, now - std::exchange(waiting_since_, now), count, bytes);
  if (!config_.schedule.DueAt(measured_.records, now, {})) Stop();
}

void Trial::Fail(const Refusal& refusal, const char* operation) {
  client::Failure failure = client::FailureOf(refusal);
  failure.metadata = {{"principal", cluster_.login.user},
                      {"operation", operation},
                      {"resource_type", "topic"},
                      {"resource", config_.topic}};
  if (failure_.empty()) {
    failure_ = "the run was broken off: " + refusal.message + AccessAdvice(failure);
  }
  Stop();
}

bool Trial::IsStuck() const {
  const bool is_owed = producer_ ? measured_.records < sent_ : !is_stopped_;
  return is_owed && elapsed() - waiting_since_ > cluster_.patience.overall;
}

bool Trial::IsOver() const {
  return !failure_.empty() || IsStuck() || (is_stopped_ && measured_.records >= sent_);
}

std::string Trial::Trouble() const {
  if (!failure_.empty()) return failure_;
  if (IsStuck()) {
    return "no record arrived for " + FormatDuration(cluster_.patience.overall) +
           ", and the figures lack those that were waited for; see: weir cluster health";
  }
  if (is_behind_) {
    return "the rate was not kept: " + std::to_string(config_.schedule.Total() - sent_) +
           " records were never sent, and the figures lack them; lower --rate";
  }
  if (producer_ || measured_.records > 0) return "";
  return config_.topic + " has no records; write some with: weir bench produce " + config_.topic;
}

}  // namespace weir::cli
