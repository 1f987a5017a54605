// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/door.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/host/homebound.h"

namespace weir::kafka {

Door::Door(host::Host host, std::vector<Shard> shards, metadata::ClientBounds bounds)
    : host_(host), shards_(std::move(shards)), bounds_(bounds), of_shard_(shards_.size()) {
  CHECK(!shards_.empty());
}

Result<host::Endpoint> Door::Listen(const std::string& listener, const host::Endpoint& at) {
  return host_.sockets->Listen(
      at, lifetime_.Bind([this, listener](std::unique_ptr<host::Arrival> connection) {
        LetIn(std::move(connection), listener);
      }));
}

// One that is not let in is closed where it is dropped.
void Door::LetIn(std::unique_ptr<host::Arrival> connection, const std::string& listener) {
  const std::string address = connection->peer().substr(0, connection->peer().rfind(':'));
  int& of_address = of_address_[address];
  if (connections_ >= bounds_.connections_max || of_address >= bounds_.per_address_max) {
    const bool is_full = connections_ >= bounds_.connections_max;
    LOG_EVERY_T(WARNING, 10) << "a connection from " << address
                             << " is turned away: " << (is_full ? "this node has " : "it has ")
                             << (is_full ? connections_ : of_address)
                             << " connections of Kafka's clients, and may have no more ("
                             << (is_full ? "max.connections" : "max.connections.per.ip") << ")";
    if (of_address == 0) of_address_.erase(address);
    return;
  }
  ++connections_;
  ++of_address;
  const auto emptiest = std::ranges::min_element(of_shard_);
  ++*emptiest;
  const auto shard = static_cast<size_t>(emptiest - of_shard_.begin());
  auto left = host::Homebound(
      host_.strand,
      Callback<void()>(lifetime_.Bind([this, shard, address] { Left(shard, address); })));
  // Whoever drops it last says so.
  std::shared_ptr<const void> place(nullptr,
                                    [left = std::move(left)](const void*) mutable { left(); });
  Arrived arrived{std::move(connection), listener, std::move(place)};
  shards_[shard].strand->Post(
      [&welcome = shards_[shard].welcome, arrived = std::move(arrived)]() mutable {
        welcome(std::move(arrived));
      });
}

void Door::Left(size_t shard, const std::string& address) {
  --connections_;
  --of_shard_[shard];
  if (--of_address_[address] == 0) of_address_.erase(address);
}

}  // namespace weir::kafka
