// SPDX-License-Identifier: Apache-2.0
// A coordinator's core over a log in memory, where all is committed at once.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/coordinator/core/turn.h"

namespace weir::coordinator {

template <class Core, auto kFold>
class CoreTest : public testing::Test {
 protected:
  using State = typename Core::State;
  using Outcome = typename Core::Outcome;

  CoreTest() {
    AddTopic("orders", 4);
    core_.emplace(state_, Around());
  }

  // In the place of one of that name.
  TopicId AddTopic(const std::string& name, int32_t partitions) {
    const TopicId id(Uuid::FromRandom(1, static_cast<uint64_t>((++image_.index).value())));
    image_.topic_ids.Set(name, id);
    image_.topics.Set(id, {id, name});
    for (int32_t i = 0; i < partitions; ++i) image_.partitions.Set({id, PartitionIndex(i)}, {});
    return id;
  }
  PartitionId Orders(int32_t index) const {
    return {*image_.topic_ids.Find("orders"), PartitionIndex(index)};
  }

  Ticket Send(const typename Core::Command& command) {
    ++last_;
    Take([&](auto& turn) { core_->Decide(turn, "key", last_, command); });
    return last_;
  }
  bool Waits(Ticket ticket) const { return !answers_.contains(ticket); }
  std::string_view CodeOf(Ticket ticket) const {
    if (Waits(ticket)) return "waits";
    return weir::NameOf(answers_.at(ticket) ? ErrorCode::kNone : answers_.at(ticket).error().code);
  }
  template <class T>
  T Got(Ticket ticket) const {
    EXPECT_EQ(CodeOf(ticket), "NONE");
    return CodeOf(ticket) == "NONE" ? std::get<T>(*answers_.at(ticket)) : T{};
  }
  template <class Command>
  typename Command::Outcome Ask(const Command& command) {
    return Got<typename Command::Outcome>(Send(command));
  }
  std::string_view Try(const typename Core::Command& command) { return CodeOf(Send(command)); }

  void Pass(Duration time) {
    const Instant until = now_ + time;
    while (core_->NextDeadline() <= until) {
      now_ = std::max(now_, core_->NextDeadline());
      Take([&](auto& turn) { core_->Tick(turn); });
    }
    now_ = until;
  }
  // The next coordinator knows what the log says.
  void FailOver() { core_.emplace(state_, Around()); }

  metadata::Image image_;
  metadata::CoordinatorConfig config_ = metadata::CoordinatorConfigOf(image_);
  bool is_wall_agreed_ = true;
  const security::Authorizer* authorizer_ = nullptr;
  State state_;
  std::vector<records::BatchRun::Batch> log_;

 private:
  Surroundings Around() const {
    return {image_,
            config_,
            now_,
            {1'700'000'000'000 + now_.ns / 1'000'000},
            is_wall_agreed_,
            Uuid::FromRandom(2, last_),
            authorizer_};
  }
  template <class Step>
  void Take(Step step) {
    Turn<State, Outcome> turn(Around(), state_);
    step(turn);
    for (auto& [ticket, answer] : turn.TakeReplies()) {
      EXPECT_TRUE(answers_.emplace(ticket, std::move(answer)).second) << "answered twice";
    }
    const auto batch = turn.Batch();
    if (!batch) return;
    records::BatchHeader header = records::ParseBatch(batch->view()).value();
    if (!log_.empty()) header.base_offset = log_.back().header.end_offset();
    log_.push_back({header, *batch});
    state_ = kFold(state_, header, *batch);
  }

  Instant now_;
  Ticket last_ = 0;
  std::optional<Core> core_;
  std::map<Ticket, Answer<Outcome>> answers_;
};

}  // namespace weir::coordinator
