// SPDX-License-Identifier: Apache-2.0
// Calls of the admin API that clients make here and the active controller answers, whoever that is,
// for every edge. One strand.
#pragma once

#include <functional>
#include <string>

#include "common/base/bytes.h"
#include "common/host/host.h"

namespace weir::broker {

class ControllerCalls {
 public:
  // `active`: where the active controller was last heard of, or nothing. All outlives the answers.
  ControllerCalls(host::Host host, std::function<host::Endpoint()> active)
      : host_(host), active_(std::move(active)) {}

  // Tried again while the quorum has no active controller, which is safe for every admin call:
  // those that change something carry a request id.
  void Call(std::string method, Bytes request, host::Reply reply);
  // The same in an envelope that names `client`, whom the controller authorizes.
  void Forward(const host::Caller& client, std::string method, Bytes request, host::Reply reply);

 private:
  struct Forwarded;

  const host::Host host_;
  const std::function<host::Endpoint()> active_;
};

}  // namespace weir::broker
