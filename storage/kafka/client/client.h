// SPDX-License-Identifier: Apache-2.0
// A client of Kafka's protocol for another cluster: connections with TLS, SASL and version
// negotiation, and the lookups that every user needs. It never retries a request, and no response
// can crash it. One strand; a task never finishes without waiting.
//
// Besides Kafka's own codes, tasks fail with NETWORK_EXCEPTION, REQUEST_TIMED_OUT,
// SASL_AUTHENTICATION_FAILED (also for TLS), UNSUPPORTED_VERSION, INCONSISTENT_CLUSTER_ID, and
// CORRUPT_MESSAGE for a response that cannot be decoded. A message names the address, and no
// secret.
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/host/host.h"
#include "common/host/outbound.h"
#include "common/host/task.h"
#include "storage/kafka/wire/codec.h"

namespace weir::kafka::client {

struct Login {
  // PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER.
  std::string mechanism;
  std::string user;
  std::string password;
  // For OAUTHBEARER. With a URL, user and password are OAuth client credentials. Without one, the
  // password is the token.
  std::string token_url = {};
  std::string token_scope = {};
  host::TlsClientConfig token_tls = {};
  // "name=value", with commas between them.
  std::string extensions = {};
};

struct Config {
  std::vector<host::Endpoint> bootstrap_servers;
  std::string client_id;
  std::optional<host::TlsClientConfig> tls = {};
  std::optional<Login> login = {};
  // Unless it is empty, each new connection checks that it has reached this cluster.
  std::string cluster_id = {};
};

// Waits until a response of this size may be read. What it returns is kept with the response.
using Reserve = std::function<host::Task<std::shared_ptr<const void>>(size_t bytes)>;

struct CallOptions {
  // The time that `reserve` takes does not count, and it begins again whenever bytes arrive.
  Duration timeout = std::chrono::seconds(15);
  // The highest version that both sides know within these is used.
  int version_min = 0;
  int version_max = INT16_MAX;
  size_t response_bytes_max = 32 << 20;
  Reserve reserve = nullptr;
};

struct Frame {
  // The response without its header.
  Bytes body;
  int version = 0;
  std::shared_ptr<const void> reservation;
  host::Endpoint from = {};
};

// The message's strings point into the frame.
template <class Response>
struct Received {
  Frame frame;
  Response message;
};

// A connection that is logged in. Calls take turns, in their order. After any failure of the
// connection itself, all later calls fail. Dropping it closes it once its calls have ended.
class Connection {
 public:
  virtual ~Connection() = default;

  // The request is encoded within the call, so its strings need not outlive that.
  template <class Api>
  host::Task<Answer<Received<typename Api::Response>>> Call(const typename Api::Request& request,
                                                            CallOptions options = {}) {
    using Response = typename Api::Response;
    return Decoded<Response>(
        Exchange(Api::Request::kMessage, &request, Response::kMessage, std::move(options)));
  }

  // The highest that both sides know. Nothing if the server lacks the API.
  virtual std::optional<int> VersionOf(const Message& request) const = 0;
  // False after a failure, and when its login is about to expire.
  virtual bool is_usable() const = 0;
  virtual void Close() = 0;

 private:
  virtual host::Task<Answer<Frame>> Exchange(const Message& request, const void* value,
                                             const Message& response, CallOptions options) = 0;

  template <class Response>
  static host::Task<Answer<Received<Response>>> Decoded(host::Task<Answer<Frame>> exchange) {
    Answer<Frame> frame = co_await exchange;
    if (!frame) co_return std::unexpected(frame.error());
    Answer<Response> message = Decode<Response>(frame->body, frame->version);
    if (!message) {
      co_return Refuse(ErrorCode::kCorruptMessage,
                       frame->from + " sent a malformed " + message.error().message);
    }
    co_return Received<Response>{*std::move(frame), *std::move(message)};
  }
};
using ConnectionPtr = std::shared_ptr<Connection>;

struct TopicPartition {
  std::string topic;
  int32_t partition = 0;
  auto operator<=>(const TopicPartition&) const = default;
};

struct PartitionMetadata {
  // Invariant: kNoNode, or one of the brokers.
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  int32_t replica_count = 0;
};

struct TopicMetadata {
  // With an error it has no partitions.
  ErrorCode error = ErrorCode::kNone;
  // Nil if the cluster has no topic ids.
  Uuid id;
  bool is_internal = false;
  // By index.
  std::vector<PartitionMetadata> partitions;
};

struct ClusterMetadata {
  std::string cluster_id;
  std::map<NodeId, host::Endpoint> brokers;
  std::map<std::string, TopicMetadata> topics;

  // Null if it does not exist.
  const PartitionMetadata* Find(const TopicPartition& partition) const;
};
using MetadataPtr = std::shared_ptr<const ClusterMetadata>;

enum class Boundary { kLogStart, kLastStable, kHighWatermark };

// A handle: its copies, and their tasks, share the connections.
class Client {
 public:
  // It connects on first use. A config that cannot work fails each task.
  Client(host::Host host, Config config);

  // A connection of the caller's own, for requests that wait or are large.
  host::Task<Answer<ConnectionPtr>> Connect(host::Endpoint to) const;
  // The one that short requests to this address share.
  host::Task<Answer<ConnectionPtr>> Shared(host::Endpoint to) const;
  // A shared one to any broker: one that has worked, then the others and the bootstrap servers.
  host::Task<Answer<ConnectionPtr>> Any() const;

  // Without `topics`, of all that the login may see. It never creates a topic. Without
  // `broker`, it asks any.
  host::Task<Answer<MetadataPtr>> Metadata(std::optional<std::vector<std::string>> topics,
                                           std::optional<host::Endpoint> broker = {}) const;
  // Asks all leaders at once. The result has each of `partitions`.
  host::Task<std::map<TopicPartition, Answer<Offset>>> ListOffsets(
      MetadataPtr metadata, std::vector<TopicPartition> partitions, Boundary boundary) const;

  // Closes all connections, also the callers' own. Running and later tasks fail.
  void Close() const;

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace weir::kafka::client
