// SPDX-License-Identifier: Apache-2.0
// Messages from one strand to an object on another. They arrive in order, and those of one turn of
// the sender's strand travel in one task. Lives on the sender's strand.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "common/base/callback.h"
#include "common/host/once_per_turn.h"
#include "common/host/strand.h"

namespace weir::sharding {

template <class Receiver>
class Outbox {
 public:
  using Message = Callback<void(Receiver&)>;

  // Both strands outlive it. Messages for a receiver that no longer exists are dropped.
  Outbox(host::Strand& here, host::Strand& there, std::weak_ptr<Receiver> receiver)
      : there_(there), receiver_(std::move(receiver)), flush_(here, [this] { Flush(); }) {}

  void Send(Message message) {
    pending_.push_back(std::move(message));
    flush_.Ask();
  }

 private:
  void Flush() {
    there_.Post([weak = receiver_, messages = std::exchange(pending_, {})]() mutable {
      const std::shared_ptr<Receiver> receiver = weak.lock();
      if (!receiver) return;
      for (Message& message : messages) message(*receiver);
    });
  }

  host::Strand& there_;
  const std::weak_ptr<Receiver> receiver_;
  std::vector<Message> pending_;
  host::OncePerTurn flush_;
};

}  // namespace weir::sharding
