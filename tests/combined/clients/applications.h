// SPDX-License-Identifier: Apache-2.0
// The clients that run while the operator acts: producers, an exactly-once copier, a forwarder
// without transactions, a worker of the queue, a consumer that replays the topics, and a client of
// the schema registry. Destroying this crashes them all.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "client/driver/admin.h"
#include "proto/admin/queues.pb.h"
#include "tests/combined/clients/schema_client.h"
#include "tests/combined/clients/writer.h"

namespace weir::combined {

class Applications {
 public:
  Applications(Workload& workload, client::Routing& routing, bool has_transactions);

  // Only if the workload has schemas.
  SchemaClient& schemas() { return schemas_.value(); }

 private:
  Writer& AddWriter(const std::string& transactional_id);
  Task<void> Produce(Writer& writer);
  Task<void> Transact(Writer& writer);
  Task<void> Copy(Writer& writer);
  Task<void> Click(Writer& writer);
  Task<void> Forward(Writer& writer);
  Task<void> TrimClicks(Offset end);
  Task<void> CommitFirstOffsets();
  Task<void> ReplayTopics();
  Task<void> Work();

  Task<void> Rest(int least_ms, int most_ms);
  Task<bool> WriteEvents(Writer& writer);
  Draft DrawDraft(const PartitionId& partition);
  Task<void> Acknowledge(const admin::v1::ReceiveRecordsResponse& received, WallTime requested_at);
  Delivery::Verdict DrawVerdict(int delivery_count);

  template <class Response>
  auto Call(std::string method, const google::protobuf::MessageLite& request) {
    return host::Await<client::Outcome<Response>>([this, method, &request](auto done) {
      admin_.Call<Response>(method, request, lifetime_.Bind(std::move(done)));
    });
  }

  Workload& workload_;
  Agent agent_;
  client::Admin admin_;
  std::deque<Writer> writers_;
  std::optional<SchemaClient> schemas_;
  Lifetime lifetime_;
};

}  // namespace weir::combined
