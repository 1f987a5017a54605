// SPDX-License-Identifier: Apache-2.0
// A member of a group that reads one topic, by the classic protocol (eager) or by that of KIP-848,
// in versions that chance draws. It does nothing between two calls: who stops polling is expelled.
// Its agent outlives it. One strand, one call at a time.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "tests/kafka/coordinated/agent.h"

namespace weir::kafka::coordinated {

// Kafka's group.protocol.
enum class GroupProtocol { kClassic, kConsumer };

struct MemberConfig {
  std::string group;
  Topic topic;
  GroupProtocol protocol = GroupProtocol::kClassic;
  // Of a static member.
  std::optional<std::string> instance;
  Duration rebalance_timeout = std::chrono::seconds(1);
  // With KIP-848 the coordinator says these two.
  Duration session_timeout = std::chrono::milliseconds(1500);
  Duration heartbeat_interval = std::chrono::milliseconds(300);
};

// As whom a member speaks.
struct Standing {
  std::string member;
  // Or its member epoch. 0 while it has to join.
  int32_t generation = 0;
  bool operator==(const Standing&) const = default;
};

// How far a group has read a partition.
struct Bookmark {
  PartitionIndex partition;
  // Below zero: nothing is committed.
  Offset offset;
  std::string metadata;
};

// The topics of an OffsetCommit or a TxnOffsetCommit, which point into the arguments.
template <class Request>
std::vector<typename Request::Topic> TopicsOf(const Topic& topic, const Bookmark& bookmark) {
  return {{.name = topic.name,
           .topic_id = topic.id,
           .partitions = {{.partition_index = bookmark.partition.value(),
                           .committed_offset = bookmark.offset.value(),
                           .committed_metadata = bookmark.metadata}}}};
}

// One attempt, with require_stable.
Task<std::optional<Bookmark>> FetchBookmark(Agent& agent, std::string group, Topic topic,
                                            PartitionIndex partition);

class Member {
 public:
  static std::unique_ptr<Member> Make(Agent& agent, MemberConfig config);
  virtual ~Member() = default;

  // Joins, or sends a heartbeat, if it is time. No call both loses a partition and gets it back.
  Task<void> Poll();
  // The same, whatever the time. False: it failed, or has to join again.
  virtual Task<bool> Beat() = 0;
  // The last call.
  virtual Task<void> Leave() = 0;
  // One attempt, as who it is or once was.
  Task<ErrorCode> Commit(Standing as, Bookmark bookmark);

  const MemberConfig& config() const { return config_; }
  const Standing& standing() const { return standing_; }
  const std::set<PartitionIndex>& owned() const { return owned_; }

 protected:
  Member(Agent& agent, MemberConfig config) : agent_(agent), config_(std::move(config)) {}

  Addressee coordinator() const { return {Addressee::kGroup, config_.group}; }
  void Own(const std::vector<int32_t>& partitions);
  void LoseAll();

  Agent& agent_;
  const MemberConfig config_;
  Standing standing_;
  std::set<PartitionIndex> owned_;
  Instant next_beat_;
};

}  // namespace weir::kafka::coordinated
