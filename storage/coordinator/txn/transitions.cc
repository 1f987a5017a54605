// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/txn/transitions.h"

#include <set>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::coordinator::txn {
namespace {

std::unexpected<Refusal> RefuseFenced() {
  return Refuse(ErrorCode::kProducerFenced,
                "a later producer has this transactional.id, or the transaction took longer than "
                "its transaction.timeout.ms");
}

std::unexpected<Refusal> RefuseStatus(const Transaction& now, const std::string& what) {
  return Refuse(ErrorCode::kInvalidTxnState,
                what + ": the transaction is " + std::string(NameOf(now.status)));
}

Answer<void> CheckProducer(const Transaction& now, const ProducerLife& producer) {
  if (producer.id != now.producer.id && producer.id != now.previous_id) {
    return Refuse(ErrorCode::kInvalidProducerIdMapping,
                  "the transactional.id has another producer id: initialize the producer anew");
  }
  if (PLANTED_BUG("transaction: an old epoch goes on")) return {};
  if (producer != now.producer || producer.epoch > kLastEpoch) return RefuseFenced();
  return {};
}

// The last step took the epoch from that producer, and has a later one for it.
bool IsHeir(const Transaction& now, const ProducerLife& producer) {
  if (!now.hands_epoch_on) return false;
  if (now.producer.epoch == ProducerEpoch(0)) {
    return producer == ProducerLife{now.previous_id, kLastEpoch};
  }
  return producer == ProducerLife{now.producer.id, now.producer.epoch - 1};
}

ProducerLife Successor(const Transaction& its) {
  return its.next_id == kNoProducer ? its.producer : ProducerLife{its.next_id, ProducerEpoch(0)};
}

// Markers of the next epoch keep out what the producer still has on its way.
Transaction Aborted(Transaction its, bool hands_epoch_on) {
  its.status = Status::kPrepareAbort;
  ++its.producer.epoch;
  its.hands_epoch_on = hands_epoch_on;
  return its;
}

Answer<Transition> RepeatEnd(const Transaction& now, const End& end) {
  if (now.commits() && !end.commits) return RefuseStatus(now, "it cannot be aborted");
  if (!now.commits() && end.commits) return RefuseStatus(now, "it cannot be committed");
  if (Successor(now).epoch > kLastEpoch) return RefuseFenced();
  return Transition{.outcome = Successor(now)};
}

}  // namespace

Transition Begin(const Init& init) {
  const ProducerLife producer{init.spare, ProducerEpoch(0)};
  return {Transaction{.producer = producer, .timeout = init.timeout}, producer};
}

Answer<Transition> Step(const Transaction& now, const Init& init, const Surroundings&) {
  if (now.is_ending()) return Transition{};
  const bool goes_on = init.was.has_value();
  if (goes_on && init.was != now.producer) {
    if (!IsHeir(now, *init.was)) return RefuseFenced();
    if (now.producer.epoch <= kLastEpoch && now.timeout == init.timeout) {
      return Transition{.outcome = now.producer};
    }
  }
  if (now.status == Status::kOngoing) return Transition{.next = Aborted(now, goes_on)};
  Transaction next{.producer = now.producer,
                   .previous_id = now.previous_id,
                   .timeout = init.timeout,
                   .hands_epoch_on = goes_on};
  if (now.producer.epoch < kLastEpoch) {
    ++next.producer.epoch;
  } else {
    next.previous_id = now.producer.id;
    next.producer = {init.spare, ProducerEpoch(0)};
  }
  return Transition{next, next.producer};
}

Answer<Transition> Step(const Transaction& now, const Enlist& enlist, const Surroundings& around) {
  if (now.is_ending()) return Transition{};
  if (auto may = CheckProducer(now, enlist.producer); !may) return std::unexpected(may.error());
  std::set<TopicPartition> more;
  for (const auto& [id, index] : enlist.partitions) {
    // A partition that the coordinator does not know would get no marker.
    if (!around.image.partitions.Contains({id, index})) {
      return Refuse(ErrorCode::kCoordinatorLoadInProgress,
                    "the coordinator has not heard of the partition yet; try again");
    }
    TopicPartition partition{around.image.topics.Find(id)->name, index.value()};
    if (!now.partitions.contains(partition)) more.insert(std::move(partition));
  }
  if (more.empty()) return Transition{.outcome = Done{}};
  if (enlist.verifies) return RefuseStatus(now, "the partition is no part of an open transaction");
  Transaction next = now;
  if (std::exchange(next.status, Status::kOngoing) != Status::kOngoing) next.began_at = around.wall;
  next.partitions.merge(more);
  next.hands_epoch_on = false;
  return Transition{std::move(next), Done{}};
}

Answer<Transition> Step(const Transaction& now, const End& end, const Surroundings&) {
  const bool is_again = end.raises_epoch ? IsHeir(now, end.producer) : end.producer == now.producer;
  if (now.is_decided() && is_again) return RepeatEnd(now, end);
  if (now.is_ending()) return Transition{};
  if (auto may = CheckProducer(now, end.producer); !may) return std::unexpected(may.error());
  // In protocol 2 a producer cannot know whether anything of it has arrived.
  const bool may_be_empty = end.raises_epoch && !end.commits;
  if (now.status != Status::kOngoing && !may_be_empty) return RefuseStatus(now, "none is open");
  Transaction next = now;
  next.status = end.commits ? Status::kPrepareCommit : Status::kPrepareAbort;
  next.hands_epoch_on = end.raises_epoch;
  if (end.raises_epoch && ++next.producer.epoch > kLastEpoch) next.next_id = end.spare;
  return Transition{next, Successor(next)};
}

Answer<Transition> Step(const Transaction& now, const Complete&, const Surroundings&) {
  if (!now.is_ending()) return Transition{.outcome = Done{}};
  Transaction next = now;
  next.status = now.commits() ? Status::kCompleteCommit : Status::kCompleteAbort;
  next.partitions.clear();
  next.producer = Successor(now);
  if (std::exchange(next.next_id, kNoProducer) != kNoProducer) next.previous_id = now.producer.id;
  return Transition{std::move(next), Done{}};
}

Answer<Transition> Step(const Transaction& now, const Abort& abort, const Surroundings&) {
  if (now.status != Status::kOngoing) return RefuseStatus(now, "none is open");
  if (abort.began_at && *abort.began_at != now.began_at) {
    return Refuse(ErrorCode::kInvalidTxnState,
                  "that transaction has ended, and its producer has begun another");
  }
  return Transition{Aborted(now, true), Done{}};
}

}  // namespace weir::coordinator::txn
