// SPDX-License-Identifier: Apache-2.0
// One decision of a coordinator: what it is told, the records that it writes as one batch, and the
// answers that are given when that is committed. Pure.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/metadata/cluster_config.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "storage/coordinator/core/record.h"

namespace weir::security {
class Authorizer;
}  // namespace weir::security

namespace weir::coordinator {

// Stands for somebody who waits for an answer; 0: nobody.
using Ticket = uint64_t;

// The outcome of what has nothing to tell.
struct Done {};

// What is named outlives it.
struct Surroundings {
  const metadata::Image& image;
  const metadata::CoordinatorConfig& config;
  Instant now;
  WallTime wall;
  // Nothing goes for its age by a clock that the others do not agree with.
  bool is_wall_agreed = true;
  // For an identity, if one is needed.
  Uuid chance = {};
  // Null unless ACLs are enforced.
  const security::Authorizer* authorizer = nullptr;
};

// Beside `State` stands ApplyRecord(State&, key, value).
template <class State, class Outcome>
class Turn : public Surroundings {
 public:
  using Replies = std::vector<std::pair<Ticket, Answer<Outcome>>>;

  Turn(const Surroundings& surroundings, State tip)
      : Surroundings(surroundings), state_(std::move(tip)) {}

  // With all that was written. What is found in it stays as it is, until the turn is over.
  const State& state() {
    if (applied_ < records_.size()) earlier_.push_back(state_);
    for (; applied_ < records_.size(); ++applied_) {
      ApplyRecord(state_, records_[applied_].key, records_[applied_].value);
    }
    return state_;
  }

  void Write(Record record) { records_.push_back(std::move(record)); }
  // All its records count when that producer's transaction commits. They are not read back.
  void WriteFor(records::ProducerLife producer) { producer_ = producer; }
  // In place of records.
  void Write(const records::Marker& marker) { marker_ = marker; }

  // Now or in a later turn, each ticket gets one.
  void Reply(Ticket ticket, Answer<Outcome> answer) {
    if (ticket != 0) replies_.emplace_back(ticket, std::move(answer));
  }

  // For whoever reads the node's log.
  void Remark(std::string words) { remarks_.push_back(std::move(words)); }
  const std::vector<std::string>& remarks() const { return remarks_; }

  std::optional<Bytes> Batch() const {
    if (marker_) return records::BatchOf(*marker_, wall);
    if (records_.empty()) return std::nullopt;
    records::BatchBuilder batch;
    if (producer_) {
      batch.SetAttributes(records::kTransactionalBit);
      batch.SetProducer(producer_->id, producer_->epoch, 0);
    }
    for (const Record& record : records_) batch.Add(wall, record.key, record.value);
    return batch.Build();
  }
  Replies TakeReplies() { return std::exchange(replies_, {}); }

 private:
  State state_;
  std::vector<State> earlier_;
  std::vector<Record> records_;
  size_t applied_ = 0;
  std::optional<records::ProducerLife> producer_;
  std::optional<records::Marker> marker_;
  Replies replies_;
  std::vector<std::string> remarks_;
};

}  // namespace weir::coordinator
