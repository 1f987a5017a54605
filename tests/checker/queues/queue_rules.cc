// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/queues/queue_rules.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "tests/checker/queues/dead_letters.h"
#include "tests/checker/queues/redeliveries.h"

namespace weir::checker {
namespace {

// What one delivery shows on its own.
void CheckDelivery(const QueueHistory& history, const ShareDelivery& delivery, Findings& findings) {
  const Instant received = delivery.fetch.received;
  auto report = [&](Checker by, const auto&... what) {
    findings.Add(by, NameOfRecord(history, delivery.partition, delivery.offset),
                 " is delivered at ", received, ", ", what...);
  };
  const auto found = history.sent.find(delivery.message.value.value_or(""));
  if (found == history.sent.end() || found->second.message != delivery.message) {
    return report(Checker::kDeliveries, "and no producer sent it like this");
  }
  const SentRecord& sent = found->second;
  if (delivery.count < 1 || delivery.count > history.config.delivery_limit) {
    report(Checker::kDeliveries, "with the delivery count ", delivery.count);
  }
  if (received + delivery.clock_skew + kDueTimeRounding < sent.due) {
    report(Checker::kDelays, "before it is due at ", sent.due);
  }
  if (history.config.reads_committed && received < sent.commit_requested) {
    return report(Checker::kDeliveries, "although its transaction has not committed");
  }
  const auto drained = history.drained.find(delivery.partition);
  if (drained == history.drained.end() || received > drained->second.read_at) return;
  const auto stored = drained->second.records.find(delivery.offset);
  const bool is_missing = stored == drained->second.records.end();
  if (is_missing ? history.keeps_records : stored->second != delivery.message) {
    report(Checker::kDeliveries, "and the log does not have it there");
  }
}

// The deliveries of one partition between two offset resets.
class PartitionRound {
 public:
  PartitionRound(const QueueHistory& history, const DeadLetters& dead_letters,
                 PartitionId partition, size_t round, Findings& findings)
      : history_(history),
        dead_letters_(dead_letters),
        partition_(partition),
        round_(round),
        findings_(findings) {
    for (const ShareDelivery& delivery : history.deliveries) {
      if (delivery.partition != partition || delivery.round != round) continue;
      records_[delivery.offset].push_back(&delivery);
    }
  }

  void Check() {
    if (!records_.empty() && records_.begin()->first < StartOffset()) {
      Report(Checker::kDeliveries, records_.begin()->first, "is delivered after a reset past it");
    }
    for (const auto& [offset, deliveries] : records_) {
      CheckRedeliveries(history_, deliveries, findings_);
    }
    if (history_.config.orders_by_key) CheckNoKeyGoesBack();
    const auto drained = history_.drained.find(partition_);
    if (drained == history_.drained.end()) return;
    if (history_.config.orders_by_key) CheckNoKeyOvertakes(drained->second);
    if (round_ == history_.resets.size()) CheckAllAreFinished(drained->second);
  }

 private:
  // A group that starts at the latest offset has at least started where it delivered first.
  Offset StartOffset() const {
    if (round_ > 0) return history_.resets.at(round_ - 1).at(partition_);
    if (history_.config.offset_reset.kind == metadata::OffsetReset::Kind::kEarliest) return {};
    return records_.empty() ? Offset::Max() : records_.begin()->first;
  }

  const RecordDeliveries& DeliveriesOf(Offset offset) const {
    static const RecordDeliveries kNone;
    const auto found = records_.find(offset);
    return found == records_.end() ? kNone : found->second;
  }

  bool MayBeAcknowledged(Offset offset, share::AckType type, Instant by) const {
    return std::ranges::any_of(DeliveriesOf(offset), [&](const ShareDelivery* delivery) {
      return std::ranges::any_of(delivery->acknowledgements, [&](const Acknowledgement& ack) {
        return ack.type == type && ack.exchange.sent <= by &&
               ack.outcome != Acknowledgement::Outcome::kRefused;
      });
    });
  }

  // Without dead letters, nothing shows that lost responses have used up a record's deliveries.
  bool MayBeExhausted(Offset offset) const {
    int count = 0;
    for (const ShareDelivery* each : DeliveriesOf(offset))
      count = std::max<int>(count, each->count);
    const auto unanswered = history_.unanswered_fetches.find(partition_);
    if (unanswered != history_.unanswered_fetches.end()) count += unanswered->second;
    return count >= history_.config.delivery_limit;
  }

  bool MayBeFinished(Offset offset, const Message& message, Instant by) const {
    if (MayBeAcknowledged(offset, share::AckType::kAccept, by)) return true;
    if (!history_.config.dead_letter_topic.empty()) {
      return dead_letters_.Has(partition_, offset, message);
    }
    return MayBeAcknowledged(offset, share::AckType::kReject, by) || MayBeExhausted(offset);
  }

  void CheckAllAreFinished(const DrainedPartition& drained) {
    for (const auto& [offset, message] : drained.records) {
      if (offset < StartOffset() || MayBeFinished(offset, message, Instant::Never())) continue;
      const bool is_waiting = offset >= drained.start_offset &&
                              history_.sent.at(*message.value).due > history_.drained_at;
      if (is_waiting) continue;
      if (MayBeAcknowledged(offset, share::AckType::kReject, Instant::Never())) {
        Report(Checker::kDeadLetters, offset, "is rejected and archived without a dead letter");
      } else {
        Report(Checker::kDeliveries, offset, "is dropped after ", DeliveriesOf(offset).size(),
               " deliveries, neither accepted nor dead-lettered");
      }
    }
  }

  // No record is delivered while the one before it with the same key is unfinished.
  void CheckNoKeyOvertakes(const DrainedPartition& drained) {
    std::map<std::string, Offset> previous;
    for (const auto& [offset, message] : drained.records) {
      if (offset < StartOffset() || !message.key) continue;
      const auto [entry, is_first] = previous.try_emplace(*message.key, offset);
      if (is_first) continue;
      const Offset before = std::exchange(entry->second, offset);
      for (const ShareDelivery* delivery : DeliveriesOf(offset)) {
        if (MayBeFinished(before, drained.records.at(before), delivery->fetch.received)) continue;
        Report(Checker::kKeyOrder, offset, "is delivered at ", delivery->fetch.received,
               " while offset ", before, " of its key is unfinished");
      }
    }
  }

  // No record is delivered after the next one with the same key, not even after a failover.
  void CheckNoKeyGoesBack() {
    std::map<std::string, const RecordDeliveries*> previous;
    for (const auto& [offset, deliveries] : records_) {
      const std::optional<std::string>& key = deliveries.front()->message.key;
      if (!key) continue;
      const RecordDeliveries* before = std::exchange(previous[*key], &deliveries);
      if (before == nullptr) continue;
      for (const ShareDelivery* earlier : *before) {
        auto precedes = [&](const auto* later) { return Follows(earlier->fetch, later->fetch); };
        if (std::ranges::none_of(deliveries, precedes)) continue;
        Report(Checker::kKeyOrder, earlier->offset, "is delivered at ", earlier->fetch.received,
               " after offset ", offset, " of its key");
      }
    }
  }

  void Report(Checker by, Offset offset, const auto&... what) {
    findings_.Add(by, NameOfRecord(history_, partition_, offset), ' ', what...);
  }

  const QueueHistory& history_;
  const DeadLetters& dead_letters_;
  const PartitionId partition_;
  const size_t round_;
  Findings& findings_;
  std::map<Offset, RecordDeliveries> records_;
};

}  // namespace

void CheckQueue(const QueueHistory& history, Findings& findings) {
  std::set<std::pair<PartitionId, size_t>> rounds;
  for (const ShareDelivery& delivery : history.deliveries) {
    CheckDelivery(history, delivery, findings);
    rounds.emplace(delivery.partition, delivery.round);
  }
  for (const auto& [partition, drained] : history.drained) {
    rounds.emplace(partition, history.resets.size());
  }
  const DeadLetters dead_letters(history, findings);
  for (const auto& [partition, round] : rounds) {
    PartitionRound(history, dead_letters, partition, round, findings).Check();
  }
}

}  // namespace weir::checker
