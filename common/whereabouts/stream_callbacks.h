// SPDX-License-Identifier: Apache-2.0
// Hears a stream for an object that may be gone before it ends: both are bound to its Lifetime.
#pragma once

#include <utility>

#include "common/host/network.h"

namespace weir::whereabouts {

class StreamCallbacks final : public host::StreamEvents {
 public:
  StreamCallbacks(Callback<void(const Bytes&)> heard, Callback<void()> ended)
      : heard_(std::move(heard)), ended_(std::move(ended)) {}

  void OnMessage(Bytes message) override { heard_(message); }
  void OnEnd(host::CallStatus) override { ended_(); }

 private:
  Callback<void(const Bytes&)> heard_;
  Callback<void()> ended_;
};

}  // namespace weir::whereabouts
