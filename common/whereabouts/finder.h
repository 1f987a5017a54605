// SPDX-License-Identifier: Apache-2.0
// Finds the controllers without their names (decision 14). An address counts only while a
// controller of this cluster says there who it is; what others say is a reason to ask, no more.
//
// One strand. Events never come within a call.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "common/base/ids.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"

namespace weir::whereabouts {

// What a controller says of itself, at its own address.
struct Found {
  host::Endpoint name;
  host::Endpoint address;
  // 0: it is not the active one.
  Term active_term;
  std::vector<host::Endpoint> others;
  // It has not been bootstrapped or added to a quorum yet.
  bool is_empty = false;
};

class Finder {
 public:
  struct Config {
    // Nil: that of who answers first.
    ClusterId cluster;
    // Told to all that are asked; empty where this is no controller.
    host::Endpoint own_address;
    // Where to ask for the way; nowhere while nobody is missed.
    std::function<std::vector<host::Endpoint>()> seeds;
    std::function<void()> changed;
    // Addresses() includes empty controllers.
    bool accepts_empty = false;
  };

  Finder(host::Host host, Config config);
  ~Finder();

  // Somebody says that a controller is there.
  void Try(const host::Endpoint& address);

  // By their names. Of two with one name it is the one that was asked later.
  const std::map<host::Endpoint, Found>& found() const { return found_; }
  // The address of each name. An empty controller never displaces a member of the cluster.
  std::map<host::Endpoint, host::Endpoint> Addresses() const;
  // Who says that it is active, in the latest term; null: nobody does.
  const Found* active() const;

 private:
  struct Watch;

  void Search();
  void Ask(const host::Endpoint& at);
  void Heard(uint64_t number, const Bytes& bytes);
  bool MayComplain();
  void Forget(uint64_t number);
  void Gather();

  host::Host host_;
  Config config_;
  // By number, in the order in which they began.
  std::map<uint64_t, std::unique_ptr<Watch>> watches_;
  uint64_t last_watch_ = 0;
  std::map<host::Endpoint, Found> found_;
  // When nobody was missed last.
  Instant content_at_;
  Instant complained_at_;
  // The last address that a controller gave as its own, and at which it was not found.
  host::Endpoint unreached_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::whereabouts
