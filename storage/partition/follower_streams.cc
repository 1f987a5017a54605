// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/follower_streams.h"

#include <glog/logging.h>

#include <algorithm>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/codec/payload.h"
#include "common/host/absence.h"
#include "storage/partition/leader_feeds.h"
#include "storage/partition/legacy_messages.h"
#include "storage/partition/proto_ids.h"

namespace weir::partition {
namespace {

constexpr Duration kBackoff = std::chrono::milliseconds(20);
constexpr Duration kBackoffMax = std::chrono::milliseconds(250);
constexpr Duration kBackoffPerPartition = std::chrono::microseconds(100);
constexpr Duration kBackoffForWorkMax = std::chrono::seconds(3);
// What leaders may send that is not yet acknowledged: in all, and on one stream. A stream of which
// twice as much is held here is not read any more until it is less.
constexpr int64_t kCreditOfAll = 128 << 20;
constexpr int64_t kCreditMost = 32 << 20;
constexpr int64_t kCreditLeast = 4 << 20;
// The leader handles a frame without a pause.
constexpr size_t kAckFrameBytesMax = 32 << 10;

// Whom a message is for. Nothing if it names no single partition.
std::optional<PartitionId> AddresseeOf(const node::v1::FromLeader& message) {
  using node::v1::FromLeader;
  switch (message.body_case()) {
    case FromLeader::kHighWatermark:
      return IdOf(message.high_watermark());
    case FromLeader::kDiverging:
      return IdOf(message.diverging());
    case FromLeader::kRefused:
      return IdOf(message.refused());
    default:
      return std::nullopt;
  }
}

}  // namespace

struct FollowerStreams::Connection {
  StreamKey key;
  // Each stream that is opened has one of its own; 0: none is open.
  uint64_t generation = 0;
  std::shared_ptr<host::Stream> stream;
  bool has_introduced = false;
  bool is_paused = false;
  // False until the leader has said so on this stream.
  bool takes_frames = false;
  AckFrame acks;
  int64_t held_bytes = 0;
  int64_t received_count = 0;
  // As the leader was told on this stream.
  int64_t told_credit = 0;
  Duration backoff = kBackoff;
  host::Absence absence;
  host::Strand::TimerId timer = 0;
  std::unordered_map<PartitionId, Follower*> followers;
};

class FollowerStreams::Events : public host::StreamEvents {
 public:
  Events(Callback<void(Bytes)> message, Callback<void(host::CallStatus)> end)
      : message_(std::move(message)), end_(std::move(end)) {}
  void OnMessage(Bytes message) override { message_(std::move(message)); }
  void OnEnd(host::CallStatus status) override { end_(std::move(status)); }

 private:
  Callback<void(Bytes)> message_;
  Callback<void(host::CallStatus)> end_;
};

FollowerStreams::FollowerStreams(host::Host host, std::function<ClusterId()> cluster, NodeId self,
                                 std::function<std::optional<host::Endpoint>(NodeId)> endpoint_of,
                                 size_t shards)
    : host_(host),
      cluster_(std::move(cluster)),
      self_(self),
      endpoint_of_(std::move(endpoint_of)),
      credit_of_all_(kCreditOfAll / static_cast<int64_t>(shards)),
      flush_acks_soon_(host.strand, [this] {
        for (auto& [key, connection] : connections_) FlushAcks(*connection);
      }) {}

FollowerStreams::~FollowerStreams() {
  for (auto& [key, connection] : connections_) host_.strand.Cancel(connection->timer);
}

void FollowerStreams::Subscribe(StreamKey key, const PartitionId& partition, Follower* follower) {
  std::unique_ptr<Connection>& connection = connections_[key];
  if (!connection) {
    connection = std::make_unique<Connection>();
    connection->key = key;
    TellCredit();
  }
  CHECK(connection->followers.emplace(partition, follower).second) << partition;
  if (connection->generation != 0) {
    Tell(key, connection->generation, {partition});
  } else if (connection->timer == 0) {
    Open(*connection);
  }
}

void FollowerStreams::Unsubscribe(StreamKey key, const PartitionId& partition,
                                  replica::UnfollowReason reason) {
  auto found = connections_.find(key);
  CHECK(found != connections_.end());
  Connection& connection = *found->second;
  CHECK_EQ(connection.followers.erase(partition), 1u);
  node::v1::FromFollower message;
  PutId(partition, message.mutable_unfollow());
  message.mutable_unfollow()->set_is_closing(!reason.has_left);
  message.mutable_unfollow()->set_will_return(reason.will_return);
  Send(key, std::move(message));
  if (!connection.followers.empty()) return;
  const auto close = [this, key] {
    const auto unused = connections_.find(key);
    if (unused == connections_.end() || !unused->second->followers.empty()) return;
    host_.strand.Cancel(unused->second->timer);
    if (const auto& stream = unused->second->stream) {
      stream->Finish({host::StatusCode::kCancelled, "nothing is followed here", ""});
    }
    connections_.erase(unused);
    TellCredit();
  };
  // A cancellation could overtake the message, and the leader would take it for a broken stream.
  constexpr Duration kLinger = std::chrono::milliseconds(500);
  if (!connection.stream) return close();
  host_.strand.RunAt(host_.clock.Now() + kLinger, lifetime_.Bind(close));
}

int64_t FollowerStreams::Credit() const {
  const int64_t streams = std::max<int64_t>(1, std::ssize(connections_));
  return std::clamp(credit_of_all_ / streams, kCreditLeast, kCreditMost);
}

// Who is already on a stream hears what it is since another came or went.
void FollowerStreams::TellCredit() {
  for (auto& [key, connection] : connections_) {
    if (connection && connection->has_introduced && connection->told_credit != Credit()) {
      Send(key, node::v1::FromFollower());
    }
  }
}

void FollowerStreams::Open(Connection& connection) {
  connection.timer = 0;
  auto endpoint = endpoint_of_(connection.key.node);
  if (!endpoint || cluster_() == ClusterId()) return OpenLater(connection);
  const StreamKey key = connection.key;
  const uint64_t generation = connection.generation = ++last_generation_;
  connection.has_introduced = false;
  connection.told_credit = 0;
  connection.is_paused = false;
  connection.stream = host_.network.OpenDirect(
      *endpoint, node::v1::Replication::kFollow,
      std::make_shared<Events>(
          lifetime_.Bind([this, key, generation](Bytes message) {
            Received(key, generation, std::move(message));
          }),
          lifetime_.Bind([this, key, generation](const host::CallStatus& status) {
            Ended(key, generation, status);
          })));
  Hold(key, 0);
  std::vector<PartitionId> all;
  for (const auto& [id, follower] : connection.followers) all.push_back(id);
  Tell(key, generation, std::move(all));
}

// A stream takes messages from its beginning, but followers are told of it only after the call.
void FollowerStreams::Tell(StreamKey key, uint64_t generation,
                           std::vector<PartitionId> partitions) {
  host_.strand.Post(lifetime_.Bind([this, key, generation, partitions = std::move(partitions)] {
    for (const PartitionId& id : partitions) {
      Follower* follower = Find(key, generation, id);
      if (follower) follower->OnStreamOpened();
    }
  }));
}

void FollowerStreams::OpenLater(Connection& connection) {
  // An attempt costs a message for each partition, and must leave the loop time for the failover.
  const Duration for_work = std::min<Duration>(
      kBackoffPerPartition * std::ssize(connection.followers), kBackoffForWorkMax);
  const bool is_first_retry = connection.backoff == kBackoff;
  const Instant at =
      host_.clock.Now() + (is_first_retry ? kBackoff : std::max(connection.backoff, for_work));
  connection.backoff = std::min(connection.backoff * 2, kBackoffMax);
  connection.timer = host_.strand.RunAt(at, lifetime_.Bind([this, key = connection.key] {
    auto found = connections_.find(key);
    if (found != connections_.end()) Open(*found->second);
  }));
}

FollowerStreams::Connection* FollowerStreams::Find(StreamKey key, uint64_t generation) {
  auto found = connections_.find(key);
  if (found == connections_.end() || found->second->generation != generation) return nullptr;
  return found->second.get();
}

Follower* FollowerStreams::Find(StreamKey key, uint64_t generation, const PartitionId& partition) {
  Connection* connection = Find(key, generation);
  if (!connection) return nullptr;
  auto follower = connection->followers.find(partition);
  return follower == connection->followers.end() ? nullptr : follower->second;
}

void FollowerStreams::Received(StreamKey key, uint64_t generation, Bytes message) {
  Connection* connection = Find(key, generation);
  if (!connection) return;
  node::v1::FromLeader header;
  auto records = codec::SplitPayload(message, node::v1::FromLeader::kRecordsFieldNumber, &header);
  if (!records || !Deliver(*connection, header, *std::move(records))) {
    LOG(WARNING) << "node " << key.node << " sent what is no message of a leader";
    connection->stream->Finish({host::StatusCode::kInvalidArgument, "not a FromLeader", ""});
  }
}

bool FollowerStreams::Deliver(Connection& connection, const node::v1::FromLeader& header,
                              Bytes records) {
  // A partition that is told may close the connection, so each one looks it up again.
  const auto addressee = [this, key = connection.key, generation = connection.generation](
                             const PartitionId& id) { return Find(key, generation, id); };
  std::optional<std::vector<ReceivedEntry>> entries;
  if (header.has_frame()) {
    entries = DecodeFeedFrame(header, records);
  } else if (const auto entry = header.has_data() ? EntryOf(header.data()) : std::nullopt) {
    entries.emplace().push_back({*entry, std::move(records)});
  }
  const std::optional<PartitionId> id = AddresseeOf(header);
  if (!entries && !id) return false;
  connection.backoff = kBackoff;
  connection.absence.End();
  ++connection.received_count;
  connection.takes_frames |= header.high_watermark().takes_frames();
  if (!entries) {
    if (Follower* follower = addressee(*id)) follower->OnLeaderMessage(header);
    return true;
  }
  for (auto& [entry, batches] : *entries) {
    Follower* follower = addressee(entry.follow.partition);
    if (follower != nullptr) follower->OnEntry(entry, std::move(batches));
  }
  return true;
}

void FollowerStreams::Ended(StreamKey key, uint64_t generation, const host::CallStatus& status) {
  Connection* connection = Find(key, generation);
  if (!connection) return;
  VLOG(1) << "the stream to node " << key.node << " ended: " << status;
  if (auto lasting = connection->absence.Failed(host_.clock.Now())) {
    LOG(WARNING) << "node " << key.node << ", which leads what is followed here, has not been "
                 << "reached at " << endpoint_of_(key.node).value_or("its address") << " for "
                 << lasting->count() << " s: " << status;
  }
  connection->generation = 0;
  connection->stream.reset();
  connection->takes_frames = false;
  connection->acks = {};
  OpenLater(*connection);
  std::vector<PartitionId> all;
  for (const auto& [id, follower] : connection->followers) all.push_back(id);
  for (const PartitionId& id : all) {
    Follower* follower = Find(key, 0, id);
    if (follower) follower->OnStreamEnded();
  }
}

void FollowerStreams::Send(StreamKey key, node::v1::FromFollower message) {
  auto found = connections_.find(key);
  if (found == connections_.end() || !found->second->stream) return;
  FlushAcks(*found->second);
  Write(*found->second, std::move(message));
}

void FollowerStreams::Acknowledge(StreamKey key, const Ack& ack) {
  const auto found = connections_.find(key);
  if (found == connections_.end() || !found->second->stream) return;
  Connection& connection = *found->second;
  if (!connection.takes_frames) return Write(connection, LegacyMessageOf(ack));
  connection.acks.Add(ack);
  if (connection.acks.bytes() >= kAckFrameBytesMax) return FlushAcks(connection);
  flush_acks_soon_.Ask();
}

void FollowerStreams::FlushAcks(Connection& connection) {
  if (!connection.acks.empty()) Write(connection, connection.acks.Take());
}

void FollowerStreams::Write(Connection& connection, node::v1::FromFollower message) {
  if (!std::exchange(connection.has_introduced, true)) {
    message.set_cluster_id(cluster_().ToBytes());
    message.set_node_id(self_.value());
    message.set_directory_id(connection.key.directory.ToBytes());
  }
  if (std::exchange(connection.told_credit, Credit()) != Credit()) {
    message.set_credit_bytes(Credit());
  }
  connection.stream->Send({Bytes::FromString(message.SerializeAsString())});
}

int64_t FollowerStreams::ReceivedCount(StreamKey key) const {
  const auto found = connections_.find(key);
  return found == connections_.end() ? 0 : found->second->received_count;
}

void FollowerStreams::Hold(StreamKey key, int64_t bytes) {
  auto found = connections_.find(key);
  if (found == connections_.end()) return;
  Connection& connection = *found->second;
  connection.held_bytes += bytes;
  if (!connection.stream) return;
  // A leader keeps to its credit; one that does not is held back whole.
  if (!connection.is_paused && connection.held_bytes > 2 * Credit()) {
    connection.is_paused = true;
    connection.stream->PauseReading();
  } else if (connection.is_paused && connection.held_bytes < Credit()) {
    connection.is_paused = false;
    connection.stream->ResumeReading();
  }
}

}  // namespace weir::partition
