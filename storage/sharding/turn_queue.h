// SPDX-License-Identifier: Apache-2.0
// Lets shards take turns at something, one at a time and in the order in which they asked. No
// thread blocks: the queue lives on one strand, and the others post to it.
#pragma once

#include <deque>
#include <memory>

#include "common/base/callback.h"
#include "common/host/strand.h"

namespace weir::sharding {

// Must be created by make_shared.
class TurnQueue : public std::enable_shared_from_this<TurnQueue> {
 public:
  // The turn lasts until this is destroyed, on any strand.
  using Turn = std::shared_ptr<const void>;

  // `home` outlives the queue and its turns.
  explicit TurnQueue(host::Strand& home) : home_(home) {}

  // May be called on any strand, `here`. `granted` runs there, never within the call.
  void Request(host::Strand& here, Callback<void(Turn)> granted);

 private:
  void GrantNext();

  host::Strand& home_;
  std::deque<Callback<void(Turn)>> waiting_;
  bool is_taken_ = false;
};

}  // namespace weir::sharding
