// SPDX-License-Identifier: Apache-2.0
// Who is loaded: a cluster of Weir, or of Kafka, by a client of its own. Each has threads of its
// own; Send, Drain and Read come from one thread, acknowledgements from another.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace weir::bench {

struct PeerConfig {
  std::string bootstrap;
  std::string topic;
  // Of the producer: how long a batch waits for company, and how large it grows.
  double linger_ms = 5;
  size_t batch_bytes = 256 << 10;
  size_t buffer_bytes = 32 << 20;
  // Of librdkafka; Weir's own client always is.
  bool is_idempotent = true;
  // More of librdkafka's settings: key=value,key=value.
  std::string settings;
  // Whether librdkafka's producer gets only `settings`, and none of the values above.
  bool uses_defaults = false;
  // librdkafka's Read returns after this time, even before the end. 0: no limit.
  double read_seconds = 0;
};

class Peer {
 public:
  // The record with this tag is acknowledged by all in-sync replicas, or given up.
  using Settled = std::function<void(uint64_t tag, bool acknowledged)>;
  // So many records, of so many bytes in all, were read.
  using Arrived = std::function<void(uint64_t records, uint64_t bytes)>;

  virtual ~Peer() = default;

  // To the partition of the key; without one, of the peer's choice. Waits while its buffer is full.
  virtual void Send(uint64_t tag, std::string_view key, std::string_view value) = 0;
  // Waits until all that was sent is settled.
  virtual void Drain() = 0;
  // All partitions from their start to the end that they have now.
  virtual void Read(const Arrived& arrived) = 0;
  // How many requests have carried records.
  virtual uint64_t requests() const = 0;
};

std::unique_ptr<Peer> MakeWeir(const PeerConfig& config, Peer::Settled settled);
std::unique_ptr<Peer> MakeKafka(const PeerConfig& config, Peer::Settled settled);

// A consumer that reads the topic by Kafka's protocol as it is written. One thread uses it.
class Follower {
 public:
  virtual ~Follower() = default;

  // Waits up to 100 ms for records, and passes on the value of each.
  virtual void Poll(const std::function<void(std::string_view)>& seen) = 0;
  // How many partitions it reads. A member of a group has none until the group has formed.
  virtual int partitions() const = 0;
};

// Without a group, it reads all partitions from their start.
std::unique_ptr<Follower> MakeFollower(const PeerConfig& config, const std::string& group);

}  // namespace weir::bench
