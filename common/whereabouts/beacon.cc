// SPDX-License-Identifier: Apache-2.0
#include "common/whereabouts/beacon.h"

#include <algorithm>
#include <utility>

#include "common/edge/methods.h"
#include "common/whereabouts/stream_callbacks.h"
#include "proto/raft/whereabouts.pb.h"

namespace weir::whereabouts {
namespace {

// A watcher that does not read holds no more of our memory.
constexpr size_t kQueuedMost = 64 << 10;

}  // namespace

Beacon::Beacon(host::Host host, Config config)
    : host_(host), config_(std::move(config)), network_(host.network) {
  Tell();
}

host::Host Beacon::routed_host() { return network_.Within(host_); }

void Beacon::Announce() {
  if (!finder_) Begin(ClusterId());
}

void Beacon::Begin(ClusterId cluster) {
  if (config_.address.empty()) return;
  cluster_ = cluster;
  // What an empty controller found may belong to another cluster, so it is verified again.
  std::map<host::Endpoint, host::Endpoint> hints;
  if (finder_) hints = finder_->Addresses();
  finder_.emplace(host_, Finder::Config{.cluster = cluster,
                                        .own_address = config_.address,
                                        .seeds = [this] { return Seeds(); },
                                        .changed = [this] { Route(); },
                                        .accepts_empty = true});
  for (const auto& [name, address] : hints) finder_->Try(address);
  Route();
}

void Beacon::SetActiveTerm(Term term) {
  active_term_ = term;
  if (finder_) Tell();
}

host::StreamMethod Beacon::Method() {
  return [this](const host::Caller&, std::shared_ptr<host::Stream> stream) {
    const uint64_t number = ++last_watcher_;
    if (!config_.address.empty()) {
      stream->Send({told_});
      watchers_[number] = std::move(stream);
    } else {
      stream->Finish(
          {host::StatusCode::kUnavailable, "this controller has no --advertise_direct", {}});
    }
    return std::make_shared<StreamCallbacks>(
        lifetime_.Bind([this](const Bytes& bytes) { Greeted(bytes); }),
        lifetime_.Bind([this, number] { watchers_.erase(number); }));
  };
}

void Beacon::Greeted(const Bytes& bytes) {
  raft::v1::Greeting greeting;
  if (finder_ && edge::Decode(bytes, &greeting)) finder_->Try(greeting.address());
}

std::vector<host::Endpoint> Beacon::Seeds() const {
  if (cluster_.is_nil()) {
    return finder_->found().empty() ? config_.seeds : std::vector<host::Endpoint>();
  }
  std::vector<host::Endpoint> missed = config_.members();
  std::erase_if(missed, [this](const host::Endpoint& name) {
    return name == config_.name || finder_->found().contains(name);
  });
  return missed.empty() || config_.seeds.empty() ? missed : config_.seeds;
}

void Beacon::Route() {
  std::map<host::Endpoint, host::Endpoint> addresses = finder_->Addresses();
  // Its own name is as stale as any; but only others can tell that its address leads here.
  for (const auto& [name, each] : finder_->found()) {
    if (std::ranges::count(each.others, config_.address) > 0)
      addresses[config_.name] = config_.address;
  }
  network_.Route(std::move(addresses));
  Tell();
}

void Beacon::Tell() {
  raft::v1::Presence presence;
  presence.set_name(config_.name);
  presence.set_address(config_.address);
  presence.set_active_term(active_term_.value());
  if (!cluster_.is_nil()) {
    presence.set_cluster_id(cluster_.ToBytes());
    for (const auto& [name, each] : finder_->found()) presence.add_others(each.address);
  }
  Bytes news = Bytes::FromString(presence.SerializeAsString());
  if (news == told_) return;
  told_ = std::move(news);
  std::erase_if(watchers_,
                [](const auto& each) { return each.second->queued_bytes() > kQueuedMost; });
  for (const auto& [number, stream] : watchers_) stream->Send({told_});
}

}  // namespace weir::whereabouts
