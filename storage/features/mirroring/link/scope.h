// SPDX-License-Identifier: Apache-2.0
// Owns a link, and ends the coroutines that use it: one that waits through the scope is destroyed
// instead of resumed once the scope is gone, so it sends nothing more. One strand.
#pragma once

#include <utility>

#include "common/base/callback.h"
#include "common/host/sleep.h"
#include "storage/features/mirroring/link/link.h"
#include "storage/features/mirroring/link/waits.h"

namespace weir::mirror {

class Scope {
 public:
  explicit Scope(Link link) : link_(std::move(link)) {}
  ~Scope() { link_.client.Close(); }

  const Link& link() const { return link_; }
  const storage::ShardCore* core() const { return link_.core; }
  const kafka::client::Client& client() const { return link_.client; }
  // It is valid until the next wait.
  const metadata::Image& image() const { return core()->image(); }
  Instant Now() const { return core()->host.clock.Now(); }
  WallTime WallNow() const { return core()->host.clock.WallNow(); }

  // The task need not wait. It must use nothing that ends with the scope.
  template <class T>
  auto Wait(host::Task<T> task) const {
    return Within(lifetime_, ThenYield(&core()->host.strand, std::move(task)));
  }
  auto SleepUntil(Instant deadline) const {
    return host::SleepUntil(core()->host.strand, deadline, &lifetime_);
  }

 private:
  template <class T>
  static host::Task<T> ThenYield(host::Strand* strand, host::Task<T> task) {
    T result = co_await task;
    co_await host::Yield(*strand);
    co_return result;
  }

  const Link link_;
  Lifetime lifetime_;
};

}  // namespace weir::mirror
