// SPDX-License-Identifier: Apache-2.0
// Fetches the partitions that one broker of the source leads, over one connection and one request
// at a time. It uses no fetch session, so every response tells each partition's offsets. One
// strand.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "storage/features/mirroring/copy/copied_partition.h"
#include "storage/features/mirroring/copy/fetch_memory.h"
#include "storage/features/mirroring/link/link.h"
#include "storage/features/mirroring/link/waits.h"
#include "storage/kafka/schema/fetch.h"
#include "storage/partition/byte_rate.h"

namespace weir::mirror {

// What the fetchers of one mirror in one shard share. It outlives them.
struct FetchParts {
  const Link& link;
  std::shared_ptr<FetchMemory> memory;
  // Asks for the source's metadata soon.
  std::function<void()> refresh;
  kafka::client::MetadataPtr metadata = nullptr;
  // A broker that knew of a later leader than `metadata`. It is asked from then on, until it fails.
  std::optional<host::Endpoint> informed_broker = std::nullopt;
  partition::ByteRate throttle = {};
  // 0: no limit.
  int64_t bytes_per_second = 0;
  int64_t fetched_bytes = 0;
};

class BrokerFetcher {
 public:
  struct Assigned {
    std::weak_ptr<CopiedPartition> partition;
    // As the source's metadata has them.
    Uuid topic_id;
    LeaderEpoch leader_epoch;
  };

  BrokerFetcher(FetchParts& parts, host::Endpoint broker);
  ~BrokerFetcher();
  BrokerFetcher(const BrokerFetcher&) = delete;
  BrokerFetcher& operator=(const BrokerFetcher&) = delete;

  // Replaces its partitions.
  void Assign(std::vector<Assigned> partitions);
  // One of them may be ready earlier than it said.
  void Wake() { alarm_.Wake(); }

 private:
  // One partition of a request.
  struct Item {
    Assigned assigned;
    kafka::client::TopicPartition name;
    CopiedPartition::Position from;
    bool can_wait = false;
    Instant served_at;
  };
  struct Plan {
    std::vector<Item> items;
    // When a partition that is left out may be ready.
    Instant next_at = Instant::Never();
  };
  using Response = kafka::client::Received<kafka::FetchResponse>;

  host::Task<void> Run();
  Plan MakePlan() const;
  host::Task<Answer<void>> Connect();
  Plan UncheckedTails(const Plan& plan);
  void CheckTails(const Plan& tails, const Response& response);
  kafka::FetchRequest RequestOf(const Plan& plan) const;
  host::Task<Answer<void>> ConfirmTopicIds(const Plan& plan, const Response& response);
  host::Task<Answer<Response>> Fetch(const Plan& plan);
  host::Task<void> Deliver(const Plan& plan, const Response& response, WallTime sent_at);
  host::Task<void> TakeAll(const std::vector<std::pair<const Item*, SourceLog>>& fetched,
                           const std::vector<Inspection>& inspections, const Response& response,
                           WallTime sent_at);
  host::Task<void> ResolveOutOfRange(std::vector<const Item*> items);
  void Refused(const Item& item, const kafka::FetchResponse::Partition& result);
  void FailAll(const Plan& plan, const Refusal& refusal);

  FetchParts& parts_;
  const host::Host host_;
  const host::Endpoint broker_;
  std::vector<Assigned> assigned_;
  kafka::client::ConnectionPtr connection_;
  // Their last batch was compared with the source's on this connection.
  std::set<kafka::client::TopicPartition> checked_;
  // When each partition without a topic id was last fetched.
  std::map<kafka::client::TopicPartition, Instant> fetched_at_;
  // For the source's quota, and to pace requests with many partitions.
  Instant not_before_;
  Alarm alarm_;
  Lifetime lifetime_;
};

}  // namespace weir::mirror
