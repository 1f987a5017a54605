// SPDX-License-Identifier: Apache-2.0
#include "common/whereabouts/finder.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/edge/methods.h"
#include "common/whereabouts/stream_callbacks.h"
#include "proto/raft/whereabouts.pb.h"

namespace weir::whereabouts {
namespace {

// No question waits for the one before: a seed may lead to a pod that is gone, where nothing
// answers, not even to refuse.
constexpr Duration kPauseLeast = std::chrono::milliseconds(25);
constexpr Duration kPauseMost = std::chrono::seconds(1);
constexpr Duration kContentPause = std::chrono::milliseconds(250);
constexpr Duration kQuietFor = std::chrono::seconds(10);
constexpr Duration kAnswerPatience = std::chrono::seconds(1);
constexpr Duration kComplaintPause = std::chrono::minutes(1);
// Whatever others say, no more streams are open.
constexpr size_t kWatchesMost = 128;

}  // namespace

// Its stream is cancelled when it goes.
struct Finder::Watch {
  host::Endpoint at;
  Instant begun;
  std::shared_ptr<host::Stream> stream;
  std::optional<Found> found;
};

Finder::Finder(host::Host host, Config config)
    : host_(host),
      config_(std::move(config)),
      content_at_(host.clock.Now()),
      complained_at_(content_at_ - kComplaintPause),
      timer_(host.strand, [this] { Search(); }) {
  timer_.Set(content_at_);
}

Finder::~Finder() = default;

const Found* Finder::active() const {
  const Found* latest = nullptr;
  for (const auto& [name, each] : found_) {
    if (each.active_term > (latest ? latest->active_term : Term(0))) latest = &each;
  }
  return latest;
}

std::map<host::Endpoint, host::Endpoint> Finder::Addresses() const {
  std::map<host::Endpoint, host::Endpoint> addresses;
  for (const auto& [number, watch] : watches_) {
    if (watch->found) addresses[watch->found->name] = watch->found->address;
  }
  for (const auto& [name, member] : found_) addresses[name] = member.address;
  return addresses;
}

void Finder::Search() {
  const Instant now = host_.clock.Now();
  std::erase_if(watches_, [now](const auto& each) {
    return !each.second->found && now >= each.second->begun + kAnswerPatience;
  });
  for (const auto& [name, each] : found_) {
    for (const host::Endpoint& other : each.others) Try(other);
  }
  const std::vector<host::Endpoint> seeds = config_.seeds();
  for (const host::Endpoint& seed : seeds) Ask(seed);
  if (seeds.empty()) content_at_ = now;
  if (Addresses().empty() && unreached_.empty() && MayComplain()) {
    LOG(WARNING) << "no controller was found at a direct address by way of " << seeds.front()
                 << ", so their names are used; if they run, look at --controller_seeds "
                    "here and at --advertise_direct there";
  }
  const Duration pause = std::clamp((now - content_at_) / 10, kPauseLeast, kPauseMost);
  timer_.Set(now + (seeds.empty() ? kContentPause : pause));
}

// Of a search that has lasted, and not often.
bool Finder::MayComplain() {
  const Instant now = host_.clock.Now();
  if (now < content_at_ + kQuietFor || now < complained_at_ + kComplaintPause) return false;
  complained_at_ = now;
  return true;
}

void Finder::Try(const host::Endpoint& address) {
  if (address.empty() || address == config_.own_address) return;
  auto is_there = [&](const auto& each) { return each.second->at == address; };
  if (std::ranges::none_of(watches_, is_there)) Ask(address);
}

// A direct stream is a connection of its own, which a seed may lead to another controller.
void Finder::Ask(const host::Endpoint& at) {
  if (watches_.size() >= kWatchesMost) return;
  const uint64_t number = ++last_watch_;
  auto events = std::make_shared<StreamCallbacks>(
      lifetime_.Bind([this, number](const Bytes& bytes) { Heard(number, bytes); }),
      lifetime_.Bind([this, number] { Forget(number); }));
  auto stream = host_.network.OpenDirect(at, raft::v1::Whereabouts::kWatch, std::move(events));
  raft::v1::Greeting greeting;
  greeting.set_address(config_.own_address);
  stream->Send(edge::Encode(greeting));
  watches_[number] = std::make_unique<Watch>(Watch{at, host_.clock.Now(), std::move(stream)});
}

void Finder::Heard(uint64_t number, const Bytes& bytes) {
  if (!watches_.contains(number)) return;
  raft::v1::Presence said;
  if (!edge::Decode(bytes, &said)) return Forget(number);
  const bool is_empty = said.cluster_id().empty();
  auto cluster = ClusterId::FromBytes(said.cluster_id());
  if (cluster && config_.cluster.is_nil()) config_.cluster = *cluster;
  if (is_empty ? !config_.accepts_empty : cluster != config_.cluster) return Forget(number);
  for (const host::Endpoint& other : said.others()) Try(other);

  Watch& watch = *watches_.at(number);
  const bool is_second = !watch.found && std::ranges::any_of(watches_, [&](const auto& each) {
    return each.second->found && each.second->at == watch.at;
  });
  if (watch.at != said.address() || watch.at == config_.own_address || is_second) {
    const bool is_unreached =
        said.address() != config_.own_address && !Addresses().contains(said.name());
    if (is_unreached && std::exchange(unreached_, said.address()) == said.address() &&
        MayComplain()) {
      LOG(WARNING)
          << "controller " << said.name() << " says that it is at " << said.address()
          << ", and does not answer there, so its name is used: look at its --advertise_direct";
    }
    Forget(number);
    return Try(said.address());
  }
  LOG_IF(INFO, !watch.found) << "controller " << said.name() << " answers at " << watch.at;
  watch.found = Found{said.name(),
                      watch.at,
                      Term(said.active_term()),
                      {said.others().begin(), said.others().end()},
                      is_empty};
  Gather();
}

void Finder::Forget(uint64_t number) {
  auto watch = watches_.extract(number);
  if (!watch.empty() && watch.mapped()->found) Gather();
}

void Finder::Gather() {
  found_.clear();
  for (const auto& [number, watch] : watches_) {
    if (watch->found && !watch->found->is_empty) found_[watch->found->name] = *watch->found;
  }
  config_.changed();
}

}  // namespace weir::whereabouts
