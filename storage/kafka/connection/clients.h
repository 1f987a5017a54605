// SPDX-License-Identifier: Apache-2.0
// The connections of Kafka's clients on one shard, and what they share. One strand.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <span>

#include "common/metadata/cluster_config.h"
#include "common/security/pending_logins.h"
#include "common/security/settings.h"
#include "storage/broker/memory/waiting_room.h"
#include "storage/kafka/connection/door.h"
#include "storage/kafka/connection/outdated_clients.h"
#include "storage/kafka/requests/broker.h"

namespace weir::kafka {

class Connection;

// Shared by the connections, of which some end after the shard.
class Clients : public std::enable_shared_from_this<Clients> {
 public:
  // All of `broker` outlives what is heard. `memory_bytes`: for requests, until they are answered.
  Clients(Broker broker, int64_t memory_bytes);

  // Hears it. Its place is let go when it has ended.
  void Welcome(Arrived arrived);
  void SetBounds(const metadata::ClientBounds& bounds) { bounds_ = bounds; }
  // Closes the newest connections, until no more than `count` are left.
  void CloseBeyond(size_t count);

  // How many have come, by the names of their APIs.
  const std::map<const char*, int64_t>& requests() const { return requests_; }
  int64_t request_bytes() const {
    return light_room_.taken() + heavy_room_.taken() + parked_budget_.taken();
  }

  OutdatedClients& outdated() { return outdated_; }

  // For the connections.
  void Count(const char* api) { ++requests_[api]; }
  Broker& broker() { return broker_; }
  const Broker& broker() const { return broker_; }
  const metadata::ClientBounds& bounds() const { return bounds_; }
  // Where a request of so many bytes takes its memory. Small ones without records have a room of
  // their own: clients find their leaders, and read, however full the other one is.
  broker::WaitingRoom& RoomFor(int32_t bytes, bool has_records);
  // A connection has begun to wait for memory. While any waits for that of Produce requests, those
  // of stalled partitions must give theirs up.
  void WatchForStalledAppends();
  // For requests that wait. Nobody queues for it.
  broker::WaitingRoom& parked_budget() { return parked_budget_; }
  // Counts the bytes of Produce requests that are begun and not answered.
  void AddProduceInFlight(int64_t bytes) { produce_in_flight_ += bytes; }
  // Whether a connection with so many of them may begin another request. This takes no memory; it
  // keeps the leader from running far ahead of its followers, and never stops an idle connection.
  bool MayPipelineBehind(int64_t produce_bytes) const;
  // Where each of them reads what is small, one at a time.
  std::span<char> desk() { return desk_; }
  security::PendingLogins& pending_logins() { return pending_logins_; }
  // A connection has ended.
  void Forget(uint32_t number);

 private:
  void RefuseStalledAppends();
  // False if there is no place for one more connection that has not authenticated.
  bool AdmitPendingLogin(uint32_t number, const host::Caller& caller, size_t limit);
  std::shared_ptr<host::Socket> OpenSocket(std::unique_ptr<host::Arrival> arrival,
                                           const std::string& listener,
                                           std::shared_ptr<Connection> connection) const;
  void WatchForRevocations();
  void CloseRevoked();

  Broker broker_;
  metadata::ClientBounds bounds_;
  broker::WaitingRoom light_room_;
  broker::WaitingRoom heavy_room_;
  broker::WaitingRoom parked_budget_;
  const int64_t produce_window_;
  int64_t produce_in_flight_ = 0;
  bool is_watching_appends_ = false;
  std::map<const char*, int64_t> requests_;
  OutdatedClients outdated_;
  uint32_t welcomed_ = 0;
  // By number.
  std::map<uint32_t, std::weak_ptr<Connection>> connections_;
  security::PendingLogins pending_logins_;
  std::shared_ptr<const void> revocation_watch_;
  std::array<char, 64 << 10> desk_;
};

}  // namespace weir::kafka
