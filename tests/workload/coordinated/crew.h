// SPDX-License-Identifier: Apache-2.0
// Clients of one kind that crash, leave and are replaced until their stage is calm. They all vanish
// when this is destroyed. The stage outlives it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "tests/workload/coordinated/actors.h"

namespace weir::workload {

struct CrewShape {
  int seats = 3;
  // About so often one of them changes hands.
  Duration turnover = std::chrono::seconds(2);
};

// Actors of one kind. Whoever takes a seat takes its name, as transactional id or as instance.
class Crew {
 public:
  using Hire = std::function<std::unique_ptr<Actor>(const std::string& seat)>;

  Crew(Stage& stage, std::string name, CrewShape shape, Hire hire)
      : stage_(stage),
        agent_(stage),
        name_(std::move(name)),
        shape_(shape),
        hire_(std::move(hire)) {
    host::Spawn(Run());
  }

 private:
  // So long a client runs on that has lost its seat.
  static constexpr Duration kLinger = std::chrono::milliseconds(600);

  host::Task<void> Run() {
    FillAll();
    while (!stage_.is_calm) {
      co_await agent_.Sleep(shape_.turnover * agent_.Draw(10, 190) / 100);
      FillAll();
      if (!stage_.is_calm) co_await Unseat(agent_.Draw(1, shape_.seats));
    }
    FillAll();
  }

  // It vanishes, leaves, or goes on as a zombie; its successor comes at once or later.
  host::Task<void> Unseat(int seat) {
    former_ = std::move(seated_[seat]);
    if (agent_.OneIn(3)) {
      former_.reset();
    } else if (agent_.OneIn(2)) {
      former_->Dismiss();
    }
    if (!agent_.OneIn(3)) FillAll();
    co_await agent_.Sleep(kLinger);
    former_.reset();
  }

  void FillAll() {
    for (int seat = 1; seat <= shape_.seats; ++seat) {
      if (seated_[seat]) continue;
      seated_[seat] = hire_(name_ + '-' + std::to_string(seat));
      host::Spawn(seated_[seat]->Run());
    }
  }

  const Stage& stage_;
  Witness agent_;
  const std::string name_;
  const CrewShape shape_;
  const Hire hire_;
  std::map<int, std::unique_ptr<Actor>> seated_;
  std::unique_ptr<Actor> former_;
};

}  // namespace weir::workload
