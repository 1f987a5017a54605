// SPDX-License-Identifier: Apache-2.0
// A network on which a name leads to the address at which its owner was found, and to whatever DNS
// says only where it was not. One strand.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/host/network.h"

namespace weir::whereabouts {

class DirectNetwork final : public host::Network {
 public:
  // It outlives this.
  explicit DirectNetwork(host::Network& network) : network_(network) {}

  // From names to addresses. Streams that took another way to one of these names end, for they may
  // wait for a machine that is gone: whoever opened them opens them again.
  void Route(std::map<host::Endpoint, host::Endpoint> addresses);
  host::Endpoint WayTo(const host::Endpoint& name) const;
  // `host` with this network in place of its own.
  host::Host Within(const host::Host& host) {
    return {host.clock, host.strand, host.disk, *this, host.random, host.work, host.sockets};
  }

  void Call(const host::Endpoint& to, const std::string& method, Pieces request, Duration timeout,
            Callback<void(host::CallStatus, Bytes)> done) override {
    network_.Call(WayTo(to), method, std::move(request), timeout, std::move(done));
  }
  std::shared_ptr<host::Stream> Open(const host::Endpoint& to, const std::string& method,
                                     std::shared_ptr<host::StreamEvents> events) override {
    return Remember(to, network_.Open(WayTo(to), method, std::move(events)));
  }
  std::shared_ptr<host::Stream> OpenDirect(const host::Endpoint& to, const std::string& method,
                                           std::shared_ptr<host::StreamEvents> events) override {
    return Remember(to, network_.OpenDirect(WayTo(to), method, std::move(events)));
  }
  Result<host::Endpoint> Listen(const host::Endpoint& at, host::Methods methods) override {
    return network_.Listen(at, std::move(methods));
  }
  Result<void> ListenBeside(const host::Endpoint& at, host::Methods methods) override {
    return network_.ListenBeside(at, std::move(methods));
  }
  void InterceptBuiltInMethods(host::Interceptor interceptor) override {
    network_.InterceptBuiltInMethods(std::move(interceptor));
  }
  void SetServing(bool serving) override { network_.SetServing(serving); }

 private:
  struct Opened {
    host::Endpoint name;
    host::Endpoint way;
    std::weak_ptr<host::Stream> stream;
  };

  std::shared_ptr<host::Stream> Remember(const host::Endpoint& name,
                                         std::shared_ptr<host::Stream> stream);

  host::Network& network_;
  std::map<host::Endpoint, host::Endpoint> addresses_;
  std::vector<Opened> opened_;
};

}  // namespace weir::whereabouts
