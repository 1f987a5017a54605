// SPDX-License-Identifier: Apache-2.0
// What the clients of one cluster share: its topics, and the history in which they note what they
// are told. It outlives them. One strand.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/combined/ledger/history.h"
#include "tests/kafka/coordinated/agent.h"

namespace weir::combined {

using host::Task;
using kafka::coordinated::Agent;
using kafka::coordinated::Topic;

// The operator acts on this topic, and the queue and the route read it.
inline constexpr char kEvents[] = "events";
// Transactions write to this one too, and the copier makes an invoice of each order.
inline constexpr char kOrders[] = "orders";
inline constexpr char kInvoices[] = "invoices";
// A consumer without transactions makes a visit of each click, and trims the clicks.
inline constexpr char kClicks[] = "clicks";
inline constexpr char kVisits[] = "visits";
inline constexpr char kRouteTarget[] = "routed";
inline constexpr char kDeadLetters[] = "dlq.workers";

inline constexpr char kQueue[] = "queues/workers";
inline constexpr char kCopierGroup[] = "billing";
inline constexpr char kForwarderGroup[] = "tracker";
// It reads the orders on both sides of a mirror.
inline constexpr char kAuditGroup[] = "audit";
inline constexpr char kRoutePattern[] = R"({"value": {"routed": [true]}})";
inline constexpr char kIdHeader[] = "id";
inline constexpr int kDeliveryLimit = 4;

struct Workload {
  History& history;
  host::Host host;
  std::vector<host::Endpoint> nodes;
  std::vector<host::Endpoint> admin_nodes;
  bool has_queue = false;
  bool has_route = false;
  bool has_schemas = false;
  bool has_mirror = false;
  bool has_forwarder = false;
  // As the operator has last seen them.
  std::map<std::string, Topic> topics = {};
  // After a cutover, the history goes on with the ids that the topics had at the source.
  std::map<std::string, TopicId> source_ids = {};
  // A client that is told to pause first ends its transaction, or acknowledges its records.
  bool are_writers_paused = false;
  bool is_queue_paused = false;
  // By transactional id: the transactions that may still lack a marker.
  std::map<std::string, std::vector<TransactionId>> unsettled = {};
  // The schema of new records: the last one that this cluster has accepted for them.
  std::optional<OfferId> record_schema = {};

  WallTime now() const { return host.clock.WallNow(); }
  // A redrive keeps a record's headers, and gives it a new timestamp.
  bool IsRedriven(RecordId id, WallTime timestamp) const {
    return id < history.records.size() && history.records[id].sent_at != timestamp;
  }
  PartitionId IdOf(const std::string& topic, PartitionIndex index) const {
    const auto source = source_ids.find(topic);
    return {source != source_ids.end() ? source->second : TopicId(topics.at(topic).id), index};
  }
};

}  // namespace weir::combined
