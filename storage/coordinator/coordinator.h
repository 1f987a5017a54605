// SPDX-License-Identifier: Apache-2.0
// One replica of a partition of an internal topic: folded wherever it lies, and asked where it
// leads. `Core` decides on the tip; its answers wait here until what they rest on is committed. One
// strand.
#pragma once

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/excerpt.h"
#include "common/host/deadline_timer.h"
#include "common/machine/machine_driver.h"
#include "storage/coordinator/core/stall.h"
#include "storage/coordinator/core/turn.h"
#include "storage/coordinator/desk.h"
#include "storage/partition/partition_machine_log.h"

namespace weir::coordinator {

// A fold over batches, as the driver wants it. What to write was decided before.
template <class Folded>
struct BatchMachine {
  using State = Folded;
  using Entry = Bytes;
  using Command = std::optional<Bytes>;
  using Outcome = Done;
  static constexpr ErrorCode kNotLeading = ErrorCode::kNotCoordinator;

  State (*fold)(State, const records::BatchHeader&, const Bytes&);

  machine::Decision<Entry, Outcome> Decide(const State&, const Command& batch, machine::Now) const {
    return {batch, Done{}};
  }
  State Apply(State state, const Bytes& batch, machine::Position position) const {
    records::BatchHeader header = records::ParseHeader(batch.view()).value();
    // On the tip it has no offsets yet.
    header.base_offset = Offset(position.index - 1 - header.last_offset_delta);
    return fold(std::move(state), header, batch);
  }
  Bytes Encode(const Bytes& batch) const { return batch; }
  Bytes Decode(const Bytes& batch) const { return batch; }
  // A partition has no snapshots.
  State Restore(const Bytes&, machine::Position) const { return {}; }
};

template <class Core>
class Coordinator final : private machine::MachineObserver<typename Core::State> {
 public:
  using State = typename Core::State;
  using Outcome = typename Core::Outcome;
  // While it is active, what is committed has changed: from nothing, when it begins to be.
  using Watcher = std::function<void(const State& before, const State& after)>;

  // The partition outlives it.
  Coordinator(host::Host host, partition::Partition* partition, BatchMachine<State> machine,
              std::function<Surroundings()> surroundings)
      : strand_(host.strand),
        partition_(*partition),
        surroundings_(std::move(surroundings)),
        log_(host, partition),
        driver_(machine, log_, *this, [this](Task0 task) { strand_.Post(std::move(task)); }),
        timer_(host.strand, [this] { Tick(); }) {
    log_.Start(&driver_);
  }

  void Watch(Watcher watcher) { watcher_ = std::move(watcher); }
  // As in PartitionMachineLog.
  void Review() { log_.Review(); }
  // Refuses all who wait; it is destroyed next.
  void Stop() { driver_.OnFollowing(); }

  bool is_active() const { return core_.has_value(); }
  // While it is active. Markers and transactional records are in the log when this returns, and
  // other records may wait to share a batch. `told` comes later.
  void Submit(const std::string& key, const typename Core::Command& command, Told<Outcome> told) {
    CHECK(is_active());
    parked_.emplace(++last_ticket_, Parked{key, std::move(told)});
    Turn<State, Outcome> turn(surroundings_(), driver_.tip());
    core_->Decide(turn, key, last_ticket_, command);
    CarryOut(turn, key);
  }

  // While it is not active. Nothing: it does not lead, or is still loading.
  std::optional<Answer<Outcome>> AnswerIfStalled(const std::string& key,
                                                 const typename Core::Command& command) const {
    if (!log_.awaits_commit()) return std::nullopt;
    const Stall stall{.is_under_min_isr = log_.is_under_min_isr(),
                      .knows_high_watermark = partition_.offsets().All().has_value()};
    // A new leader with enough replicas learns its high watermark in a moment.
    if (!stall.is_under_min_isr && !stall.knows_high_watermark) return std::nullopt;
    Turn<State, Outcome> turn(surroundings_(), committed());
    return Core::AnswerStalled(turn, key, command, stall).value_or(std::unexpected(CannotCommit()));
  }

  const State& committed() const { return driver_.committed(); }
  // Where what is committed ends, and in which epoch it has led last.
  machine::Position position() const { return {driver_.position().index, driver_.epoch()}; }

 private:
  using Driver = machine::MachineDriver<BatchMachine<State>>;
  struct Parked {
    std::string key;
    Told<Outcome> told;
  };

  void Tick() {
    Turn<State, Outcome> turn(surroundings_(), driver_.tip());
    CarryOut(turn, core_->Tick(turn).value_or(""));
  }

  void CarryOut(Turn<State, Outcome>& turn, const std::string& key) {
    std::vector<std::pair<Told<Outcome>, Answer<Outcome>>> replies;
    for (auto& [ticket, answer] : turn.TakeReplies()) {
      auto parked = parked_.extract(ticket);
      CHECK(parked) << "answered twice";
      replies.emplace_back(std::move(parked.mapped().told), std::move(answer));
    }
    auto tell = [replies = std::move(replies),
                 epoch = driver_.epoch()](const typename Driver::Told& how) mutable {
      for (auto& [told, answer] : replies) {
        told(how.answer ? std::move(answer) : Refused(how.answer.error()), {how.index, epoch});
      }
    };
    const std::optional<Bytes> batch = turn.Batch();
    const int64_t before = driver_.tip_index();
    driver_.Submit(batch, {turn.now, turn.wall}, std::move(tell));
    if (batch && driver_.tip_index() == before) {
      TakeBack(turn, key);
    } else {
      for (const std::string& remark : turn.remarks()) {
        LOG(INFO) << Core::kNoun << " " << Printable(key) << ": " << Printable(remark);
      }
    }
    timer_.Set(std::max(core_->NextDeadline(), rests_until_));
  }

  // The log has not taken what was decided.
  void TakeBack(const Surroundings& around, const std::string& key) {
    core_->Load(driver_.tip(), around, key);
    RefuseParked([&](const Parked& parked) { return parked.key == key; });
    rests_until_ = around.now + std::chrono::milliseconds(100);
  }

  template <class Which>
  void RefuseParked(Which which) {
    for (auto at = parked_.begin(); at != parked_.end();) {
      const auto it = at++;
      if (!which(it->second)) continue;
      strand_.Post([told = std::move(parked_.extract(it).mapped().told)]() mutable {
        told(Refuse(ErrorCode::kNotCoordinator, "find the coordinator anew, and ask again"), {});
      });
    }
  }

  static Refusal CannotCommit() {
    return {ErrorCode::kCoordinatorNotAvailable,
            "the coordinator cannot write to its log: fewer replicas than min.insync.replicas are "
            "in sync, or they are slow; try again"};
  }
  static Answer<Outcome> Refused(Refusal why) {
    return std::unexpected(why.code == ErrorCode::kNotCoordinator ? std::move(why)
                                                                  : CannotCommit());
  }
  // Clients have chosen these words.
  static std::string Printable(std::string_view words) {
    std::string line = Excerpt(words, 400);
    std::ranges::replace_if(line, [](unsigned char c) { return c < ' '; }, '?');
    return line;
  }

  void OnActive(int64_t) override {
    core_.emplace(committed(), surroundings_());
    timer_.Set(core_->NextDeadline());
    if (watcher_) watcher_({}, committed());
  }
  void OnInactive() override {
    core_.reset();
    timer_.Set(Instant::Never());
    RefuseParked([](const Parked&) { return true; });
  }
  void OnPublished(const State& before, const State& after, machine::Position,
                   const Bytes&) override {
    if (watcher_ && is_active()) watcher_(before, after);
  }
  void OnRestored(const State&, const State&, machine::Position) override {}

  host::Strand& strand_;
  partition::Partition& partition_;
  const std::function<Surroundings()> surroundings_;
  partition::PartitionMachineLog log_;
  Driver driver_;
  std::optional<Core> core_;
  Watcher watcher_;
  std::map<Ticket, Parked> parked_;
  Ticket last_ticket_ = 0;
  Instant rests_until_;
  host::DeadlineTimer timer_;
};

}  // namespace weir::coordinator
