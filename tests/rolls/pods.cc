// SPDX-License-Identifier: Apache-2.0
#include "tests/rolls/pods.h"

#include <utility>

namespace weir::rolls {
namespace {

using host::Endpoint;

constexpr Duration kDnsRemembers = std::chrono::seconds(30);
constexpr Duration kServiceRemembers = std::chrono::seconds(1);
constexpr Duration kConnectTimeout = std::chrono::seconds(1);
constexpr char kNowhere[] = "nowhere";

}  // namespace

class Pods::PodNetwork final : public host::Network {
 public:
  PodNetwork(const Pods& pods, host::Host host) : pods_(pods), host_(host) {}

  void Call(const Endpoint& to, const std::string& method, Pieces request, Duration timeout,
            Callback<void(host::CallStatus, Bytes)> done) override {
    host_.network.Call(pods_.Resolve(to), method, std::move(request), timeout, std::move(done));
  }
  std::shared_ptr<host::Stream> Open(const Endpoint& to, const std::string& method,
                                     std::shared_ptr<host::StreamEvents> events) override {
    const Endpoint resolved = pods_.Resolve(to);
    auto stream = host_.network.Open(resolved, method, std::move(events));
    if (!resolved.starts_with(kNowhere)) return stream;
    host_.strand.RunAt(host_.clock.Now() + kConnectTimeout, [weak = std::weak_ptr(stream)] {
      if (auto held = weak.lock()) held->Abort({host::StatusCode::kUnavailable, "timed out"});
    });
    return stream;
  }
  Result<Endpoint> Listen(const Endpoint& at, host::Methods methods) override {
    return host_.network.Listen(at, std::move(methods));
  }
  Result<void> ListenBeside(const Endpoint& at, host::Methods methods) override {
    return host_.network.ListenBeside(at, std::move(methods));
  }
  void SetServing(bool serving) override { host_.network.SetServing(serving); }

 private:
  const Pods& pods_;
  host::Host host_;
};

host::Host Pods::Start(sim::World& world, const std::string& process, host::Host host) {
  world_ = &world;
  world.network().Cut(process, kNowhere, sim::CutKind::kStalls);
  std::string address;
  if (reuses_) address = std::exchange(given_up_, AddressOf(process));
  if (address.empty()) address = "10.0.0." + std::to_string(networks_.size());
  lives_[process].push_back({world.now(), address});
  networks_.push_back(std::make_unique<PodNetwork>(*this, host));
  return {host.clock,  host.strand, host.disk,   *networks_.back(),
          host.random, host.work,   host.sockets};
}

std::string Pods::AddressAsOf(const std::string& process, Duration ago) const {
  std::string address;
  for (const Life& life : lives_.at(process)) {
    if (address.empty() || life.begun + ago <= world_->now()) address = life.address;
  }
  return address;
}

Endpoint Pods::Resolve(const Endpoint& to) const {
  std::string host = to.substr(0, to.rfind(':'));
  const std::string port = to.substr(host.size());
  if (to == kSeed) {
    host = AddressAsOf("controller-" + std::to_string(world_->chance().Between(1, 3)),
                       kServiceRemembers);
  } else if (lives_.contains(host)) {
    host = AddressAsOf(host, kDnsRemembers);
  }
  for (const auto& [process, lives] : lives_) {
    if (lives.back().address == host && world_->process(process).alive()) return process + port;
  }
  return kNowhere + port;
}

}  // namespace weir::rolls
