// SPDX-License-Identifier: Apache-2.0
// Registers, deletes and reads schemas through the admin API, each time at a node of its own
// choice, and notes that in the history. Its calls may overlap. Destroying it is a crash.
#pragma once

#include <deque>
#include <optional>
#include <string>

#include "client/driver/admin.h"
#include "tests/combined/clients/workload.h"

namespace weir::combined {

class SchemaClient {
 public:
  explicit SchemaClient(Workload& workload);

  // Changes and lists schemas for ever.
  Task<void> Run();
  // Keeps the registry's leader busy for a moment.
  void StartBurst();
  // Looks up every id that a client was ever given, and lists the versions of each node. It repeats
  // a call until it has a response.
  Task<void> ReadAll(bool is_final);

  // At a standby, which has the source's records and none of its schemas: registers some, and notes
  // what the ids of those records mean there.
  Task<void> RegisterAtStandby();

 private:
  Task<void> Evolve();
  void StartRivals();
  Task<void> UseBriefly();
  Task<void> Churn();

  OfferId Note(std::string subject, std::string field, std::string type);
  std::string DrawSubject();
  size_t DrawNode() { return agent_.Draw(0, static_cast<int>(nodes_.size()) - 1); }
  // These return false after an error.
  Task<bool> Register(OfferId id);
  Task<bool> Delete(OfferId id, bool is_permanent);
  Task<bool> LookUp(SchemaId id, size_t node);
  Task<bool> List(size_t node, bool is_final);

  template <class Response>
  Task<client::Outcome<Response>> Call(size_t node, std::string method,
                                       const google::protobuf::MessageLite& request);

  Workload& workload_;
  SchemaHistory& history_;
  Agent agent_;
  // Each knows only one node.
  std::deque<client::Routing> nodes_;
};

}  // namespace weir::combined
