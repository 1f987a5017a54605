// SPDX-License-Identifier: Apache-2.0
#include "storage/log/producers.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <string>
#include <utility>

#include "common/base/concat.h"
#include "common/base/planted_bug.h"
#include "common/records/marker.h"
#include "common/records/routed_batch.h"

namespace weir::log {
namespace {

std::string Number(int64_t value) { return std::to_string(value); }

std::unexpected<Refusal> OutOfOrder(const records::BatchHeader& header, int32_t expected) {
  return Refuse(ErrorCode::kOutOfOrderSequenceNumber,
                "producer " + Number(header.producer_id.value()) + " (epoch " +
                    Number(header.producer_epoch.value()) + ") sent sequence " +
                    Number(header.base_sequence) + "; the next must be " + Number(expected));
}

// The sequence of the batch after these; -1 where none is known.
int32_t NextSequence(const std::vector<Producers::Batch>& batches) {
  if (batches.empty()) return -1;
  if (PLANTED_BUG("log: sequences do not wrap")) {
    return static_cast<int32_t>(int64_t{batches.back().last_sequence} + 1);
  }
  return records::SequenceAfter(batches.back().last_sequence, 1);
}

// Whether the leader that wrote `header` may have known the producer so. A marker has no sequence.
bool Follows(const Producers::Producer& producer, const records::BatchHeader& header) {
  if (header.producer_epoch != producer.epoch) return false;
  if (records::IsRouteProducer(header.producer_id)) return true;
  return header.base_sequence < 0 || producer.batches.empty() ||
         header.base_sequence == NextSequence(producer.batches);
}

// It is not before the base timestamp, which a retry has too, also where the leader stamps batches.
WallTime LatestTimeIn(const records::BatchHeader& header) {
  if (!header.has_append_time() || header.has_delete_horizon()) return header.max_timestamp;
  return std::max(header.max_timestamp, header.base_timestamp);
}

WallTime LatestTimeOf(const Producers::Producer& producer) {
  WallTime latest = producer.timestamp;
  for (const Producers::Batch& batch : producer.batches) latest = std::max(latest, batch.timestamp);
  return latest;
}

}  // namespace

Answer<std::optional<Producers::Batch>> Producers::Judge(const records::BatchHeader& header,
                                                         Strangers strangers) const {
  if (!header.is_idempotent()) return std::nullopt;
  auto found = by_id_.find(header.producer_id);
  if (found == by_id_.end()) return JudgeUnknown(header, strangers);
  const Producer& producer = found->second;
  bool is_over = header.producer_epoch < producer.epoch;
  if (is_over && !PLANTED_BUG("log: a producer's old epoch may write")) {
    return Refuse(ErrorCode::kInvalidProducerEpoch,
                  "producer " + Number(header.producer_id.value()) + " sent epoch " +
                      Number(header.producer_epoch.value()) + "; it is at epoch " +
                      Number(producer.epoch.value()) + ", and an older one may write no more");
  }
  // A coordinator's marker has no sequence.
  if (header.base_sequence < 0) return std::nullopt;
  if (header.producer_epoch > producer.epoch || producer.batches.empty()) {
    if (header.base_sequence != 0) return OutOfOrder(header, 0);
    return std::nullopt;
  }
  for (const Batch& batch : producer.batches) {
    if (batch.first_sequence == header.base_sequence &&
        batch.last_sequence == header.last_sequence()) {
      return batch;
    }
  }
  int32_t expected = NextSequence(producer.batches);
  if (header.base_sequence != expected) return OutOfOrder(header, expected);
  return std::nullopt;
}

Answer<std::optional<Producers::Batch>> Producers::JudgeUnknown(const records::BatchHeader& header,
                                                                Strangers strangers) const {
  // After UNKNOWN_PRODUCER_ID, clients would send the records again under another epoch or id.
  if (evicted_.MayHaveWritten(header.producer_id, header.base_timestamp)) {
    return Refuse(ErrorCode::kPolicyViolation,
                  Concat("this batch of producer ", header.producer_id.value(),
                         " may be stored already: the partition has had more than ", kProducersMax,
                         " later producers, and cannot check it. It accepts records with later "
                         "timestamps. Reuse producers instead of creating one for a few records"));
  }
  if (header.base_sequence <= 0 || strangers == Strangers::kBeginAnywhere) return std::nullopt;
  // Otherwise each evicted producer would have to begin anew all the time.
  if (!evicted_.empty()) return std::nullopt;
  return Refuse(ErrorCode::kUnknownProducerId,
                "producer " + Number(header.producer_id.value()) + " is not known here and sent " +
                    "sequence " + Number(header.base_sequence) + "; a new one begins with 0");
}

Answer<void> Producers::CheckNoOverlap(const records::BatchHeader& header) const {
  const auto found = by_id_.find(header.producer_id);
  if (found == by_id_.end()) return {};
  const ProducerEpoch stored = found->second.epoch;
  if (stored.value() <= header.base_offset.value() || stored >= header.producer_epoch) return {};
  return Refuse(
      header.count > 1 ? ErrorCode::kDuplicateSequenceNumber : ErrorCode::kInvalidProducerEpoch,
      Concat("the partition has the records of producer ", header.producer_id.value(),
             " up to position ", stored.value(), ", and this batch begins before that"));
}

void Producers::Apply(const records::BatchHeader& header) {
  if (!header.is_idempotent()) return;
  // An operator can write a marker for any producer id.
  if (records::IsRouteProducer(header.producer_id) && header.base_sequence < 0) return;
  changed_end_ = header.end_offset();
  if (header.is_control() && records::IsProducerReset(header)) {
    by_id_.clear();
    by_last_ = {};
    evicted_ = {};
    return;
  }
  auto [found, is_new] = by_id_.try_emplace(header.producer_id);
  Producer& producer = found->second;
  const bool is_queued = !records::IsRouteProducer(header.producer_id);
  if (is_queued && !is_new) QueueOf(producer).erase(producer.last);
  if (is_new || !Follows(producer, header)) {
    producer.epoch = header.producer_epoch;
    producer.batches.clear();
  }
  producer.last = header.last_offset();
  producer.timestamp = LatestTimeIn(header);
  // What compaction has emptied may have lost its marker too.
  if (header.is_transactional()) {
    producer.is_in_transaction = !header.is_control() && header.count > 0;
  }
  if (header.base_sequence >= 0) {
    const size_t batches_max = PLANTED_BUG("log: one batch is remembered") ? 1 : kBatchesMax;
    if (producer.batches.size() == batches_max) producer.batches.erase(producer.batches.begin());
    producer.batches.push_back({header.base_sequence, header.last_sequence(), header.base_offset,
                                header.last_offset(), header.max_timestamp});
  }
  if (is_queued) Enqueue(header.producer_id, producer);
}

Producers::ByLast& Producers::QueueOf(const Producer& producer) {
  const bool wrote_once = producer.epoch == ProducerEpoch(0) && producer.batches.size() == 1 &&
                          producer.batches.front().first_sequence == 0;
  return wrote_once ? by_last_.front() : by_last_.back();
}

void Producers::Enqueue(ProducerId id, const Producer& producer) {
  ByLast& queue = QueueOf(producer);
  queue.insert_or_assign(queue.end(), producer.last, id);
  if (queue.size() <= kProducersMax) return;
  // The eviction of a producer whose clock is ahead would refuse the present records of others.
  constexpr int kCandidates = 100;
  const auto time_of = [this](const auto& each) { return LatestTimeOf(by_id_.at(each.second)); };
  const auto oldest =
      std::ranges::min_element(queue.begin(), std::next(queue.begin(), kCandidates), {}, time_of);
  CHECK(oldest->second != id);
  evicted_.Add({oldest->second, time_of(*oldest), changed_end_},
               sights_.empty() ? Offset(0) : sights_.back().end);
  by_id_.erase(oldest->second);
  queue.erase(oldest);
}

void Producers::Forget(Instant now, Duration after,
                       const std::function<bool(ProducerId)>& is_kept) {
  auto is_old = [&](const Sight& sight) { return now - sight.at >= after; };
  auto young = std::ranges::find_if_not(sights_, is_old);
  if (young != sights_.begin()) {
    Offset end = std::prev(young)->end;
    for (ByLast& queue : by_last_) {
      for (auto at = queue.begin(); at != queue.end() && at->first < end;) {
        if (is_kept && is_kept(at->second)) {
          ++at;
          continue;
        }
        by_id_.erase(at->second);
        at = queue.erase(at);
      }
    }
    evicted_.ExpireTo(end);
    sights_.erase(sights_.begin(), young);
  }
  // So many are kept at most.
  constexpr int64_t kSights = 64;
  constexpr Duration kLeast = std::chrono::milliseconds(1);
  if (sights_.empty() || now - sights_.back().at >= std::max(kLeast, after / kSights)) {
    sights_.push_back({now, changed_end_});
  }
}

std::optional<Producers::Routed> Producers::LatestRouted(ProducerId id, Offset near) const {
  const auto found = by_id_.find(id);
  if (found == by_id_.end() || found->second.batches.empty()) return std::nullopt;
  const Batch& batch = found->second.batches.back();
  return Routed{batch.first, batch.last,
                records::SourceEndOf(found->second.epoch, batch.last_sequence, near)};
}

Producers Producers::RoutesBefore(Offset start) const {
  Producers before;
  const auto first_route = by_id_.lower_bound(records::kFirstRouteProducer);
  for (const auto& [id, producer] : std::ranges::subrange(first_route, by_id_.end())) {
    const auto kept = std::ranges::lower_bound(producer.batches, start, {}, &Batch::first);
    if (kept == producer.batches.begin()) continue;
    Batch batch = *std::prev(kept);
    // A snapshot has no offset at or above its own.
    batch.last = std::min(batch.last, start - int64_t{1});
    before.by_id_[id] = {producer.epoch, batch.last, batch.timestamp, {batch}};
    before.changed_end_ = start;
  }
  return before;
}

Producers Producers::Before(Offset start) const {
  Producers before = RoutesBefore(start);
  before.evicted_ = evicted_;
  if (!evicted_.empty()) before.changed_end_ = start;
  for (auto [id, producer] : by_id_) {
    if (records::IsRouteProducer(id)) break;
    if (producer.last >= start) {
      std::erase_if(producer.batches, [&](const Batch& batch) { return batch.last >= start; });
      if (producer.batches.empty()) continue;
      producer.last = producer.batches.back().last;
      producer.timestamp = producer.batches.back().timestamp;
      producer.is_in_transaction = false;
    }
    before.QueueOf(producer)[producer.last] = id;
    before.by_id_[id] = std::move(producer);
    before.changed_end_ = start;
  }
  return before;
}

void Producers::ForgetRoutes(const std::function<bool(LogIndex)>& is_deleted) {
  for (auto at = by_id_.lower_bound(records::kFirstRouteProducer); at != by_id_.end();) {
    at = is_deleted(records::RouteTagOf(at->first)) ? by_id_.erase(at) : std::next(at);
  }
}

std::optional<Producers> Producers::Restored(std::map<ProducerId, Producer> by_id,
                                             Offset changed_end, EvictedProducers evicted) {
  Producers producers;
  for (const auto& [id, producer] : by_id) {
    if (producer.batches.size() > kBatchesMax) return std::nullopt;
    if (records::IsRouteProducer(id)) continue;
    const auto has_last = [&](const ByLast& queue) { return queue.contains(producer.last); };
    if (std::ranges::any_of(producers.by_last_, has_last)) return std::nullopt;
    producers.QueueOf(producer).emplace(producer.last, id);
  }
  producers.by_id_ = std::move(by_id);
  producers.evicted_ = std::move(evicted);
  producers.changed_end_ = changed_end;
  return producers;
}

}  // namespace weir::log
