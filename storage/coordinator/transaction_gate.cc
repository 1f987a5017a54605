// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/transaction_gate.h"

#include <algorithm>
#include <chrono>

#include "common/base/planted_bug.h"
#include "common/metadata/internal_topics.h"
#include "storage/broker/epoch_check.h"

namespace weir::coordinator {
namespace {

constexpr Duration kPatience = std::chrono::seconds(3);
constexpr Duration kPause = std::chrono::milliseconds(25);

bool IsOver(const log::Log& log, const records::ProducerLife& producer) {
  const auto& all = log.producers().by_id();
  const auto known = all.find(producer.id);
  return known != all.end() && producer.epoch < known->second.epoch;
}

std::unexpected<Refusal> RefuseEpoch() {
  return Refuse(ErrorCode::kInvalidProducerEpoch,
                "the producer's epoch is over: a later one has its transactional.id, or its "
                "transaction has ended");
}

}  // namespace

Answer<partition::Partition*> TransactionGate::Led(const PartitionId& id) const {
  partition::Partition* here = partitions_.Find(id);
  if (here == nullptr || !here->leads()) return std::unexpected(partitions_.WhyNotHere(id));
  return here;
}

std::optional<Answer<void>> TransactionGate::Known(const PartitionId& id,
                                                   const records::ProducerLife& producer) const {
  const auto led = Led(id);
  if (!led) return std::unexpected(led.error());
  if (IsOver(*(*led)->log(), producer)) return RefuseEpoch();
  const auto* open = (*led)->log()->transactions().OpenOf(producer.id);
  if (open && open->epoch == producer.epoch) return Answer<void>();
  if (peers_.image().topic_ids.Contains(metadata::kTransactionsTopic)) return std::nullopt;
  return Refuse(ErrorCode::kCoordinatorNotAvailable, "this node knows of no transactional.id yet");
}

void TransactionGate::Admit(const PartitionId& partition, broker::TransactionalWrite wish,
                            Callback<void(Answer<void>)> write) {
  if (PLANTED_BUG("transaction: appends are not verified") && !wish.enlists) return write({});
  const Key key{partition, wish.producer.id};
  auto& line = lanes_[key].line;
  line.push_back({std::move(wish), std::move(write), peers_.host().clock.Now() + kPatience});
  if (line.size() == 1) Serve(key);
}

void TransactionGate::Serve(const Key& key) {
  const auto& line = lanes_.at(key).line;
  while (!line.empty()) {
    auto known = Known(key.first, line.front().wish.producer);
    if (!known) return Ask(key);
    Pass(key, std::move(*known));
  }
  Tidy(key);
}

void TransactionGate::Ask(const Key& key) {
  Lane& lane = lanes_.at(key);
  lane.ended.clear();
  const broker::TransactionalWrite& wish = lane.line.front().wish;
  node::v1::EnlistRequest request;
  request.set_transactional_id(wish.transactional_id);
  request.set_producer_id(wish.producer.id.value());
  request.set_producer_epoch(wish.producer.epoch.value());
  request.set_verifies(!wish.enlists);
  partition::PutId(key.first, request.mutable_partition());
  const auto home =
      metadata::HomeOf(peers_.image(), metadata::kTransactionsTopic, wish.transactional_id);
  const LeaderEpoch epoch = Led(key.first).value()->last_led();
  peers_.Ask(peers_.LeaderOf(home.value()), node::v1::Coordination::kEnlist, request,
             lifetime_.Bind([this, key, epoch](const auto& answer) { Hear(key, epoch, answer); }));
}

// No marker has overtaken the answer, here or at another leader.
bool TransactionGate::StillHolds(const Key& key, LeaderEpoch asked_in, const Sight& sight) {
  const auto led = Led(key.first);
  return led && (*led)->leading() == asked_in &&
         sight.position.epoch >= coordinator_epochs_[sight.home] &&
         std::ranges::all_of(lanes_.at(key).ended,
                             [&](const Sight& end) { return end.IsBefore(sight); });
}

void TransactionGate::Hear(const Key& key, LeaderEpoch asked_in,
                           const Answer<node::v1::EnlistResponse>& answer) {
  Lane& lane = lanes_.at(key);
  const host::Host& host = peers_.host();
  const ErrorCode code = answer ? ErrorCode::kNone : answer.error().code;
  if (answer && StillHolds(key, asked_in, SightOf(answer->sight()))) {
    lane.opened = SightOf(answer->sight());
    Pass(key, {});
  } else if (code == ErrorCode::kProducerFenced) {
    Pass(key, RefuseEpoch());
  } else if (code == ErrorCode::kInvalidTxnState) {
    Pass(key, Refuse(ErrorCode::kTransactionAbortable, answer.error().message));
  } else if (code == ErrorCode::kInvalidProducerIdMapping || code == ErrorCode::kInvalidRequest) {
    Pass(key, std::unexpected(answer.error()));
  } else if (host.clock.Now() < lane.line.front().deadline) {
    host.strand.RunAt(host.clock.Now() + kPause, lifetime_.Bind([this, key] { Serve(key); }));
    return;
  } else {
    // Those behind it must not come first.
    while (!lane.line.empty()) {
      Pass(key, Refuse(ErrorCode::kCoordinatorNotAvailable,
                       "nothing was written, for the transaction's coordinator has not agreed in "
                       "time; try again"));
    }
  }
  Serve(key);
}

void TransactionGate::Pass(const Key& key, Answer<void> may) {
  auto& line = lanes_.at(key).line;
  line.front().write(std::move(may));
  line.pop_front();
}

void TransactionGate::Admit(const MarkerWrite& wish,
                            Callback<void(Answer<partition::Partition*>)> write) {
  const auto led = Led(wish.partition);
  if (!led) return write(led);
  if (auto fits = broker::CheckEpoch((*led)->last_led(), wish.leader_epoch); !fits) {
    return write(std::unexpected(fits.error()));
  }
  const bool is_over = IsOver(*(*led)->log(), wish.marker.producer);
  if (is_over && !wish.sight) return write(RefuseEpoch());
  const bool is_open = (*led)->log()->transactions().OpenOf(wish.marker.producer.id) != nullptr;
  if (!is_open && !wish.sight) return write(nullptr);
  const Key key{wish.partition, wish.marker.producer.id};
  Lane& lane = lanes_[key];
  const Sight sight = wish.sight.value_or(Sight());
  int64_t& latest = coordinator_epochs_[sight.home];
  latest = std::max(latest, sight.position.epoch);
  if (!lane.line.empty()) lane.ended.push_back(sight);
  const bool is_late = is_over || (lane.opened && sight.IsBefore(*lane.opened));
  write(is_late ? nullptr : *led);
  Tidy(key);
}

void TransactionGate::Tidy(const Key& key) {
  const auto lane = lanes_.find(key);
  if (lane == lanes_.end() || !lane->second.line.empty()) return;
  const auto led = Led(key.first);
  if (!led || !(*led)->log()->transactions().OpenOf(key.second)) lanes_.erase(lane);
}

void TransactionGate::Review(const PartitionId& partition) {
  auto at = lanes_.lower_bound({partition, kNoProducer});
  while (at != lanes_.end() && at->first.first == partition) Tidy(Key((at++)->first));
}

}  // namespace weir::coordinator
