// SPDX-License-Identifier: Apache-2.0
// The client quotas of a node, as one of its threads sees them. Threads tell each other what their
// clients have used, so a budget belongs to the node. One strand.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "common/host/host.h"
#include "common/metadata/image.h"
#include "common/security/quota/quota_rules.h"

namespace weir::access {

struct ThrottleCount {
  int64_t requests = 0;
  Duration time{};
};
using ThrottleCounts = std::map<security::QuotaType, ThrottleCount>;

class ClientQuotas {
 public:
  explicit ClientQuotas(host::Host host);
  ~ClientQuotas();

  // Those of all threads of the node, this one included. They outlive each other's strands.
  void Meet(std::vector<ClientQuotas*> all);
  void Publish(const metadata::Image& image);

  // Whether the cluster has no quota at all.
  bool empty() const { return rules_.empty(); }
  // Weir's own processes have none.
  std::optional<security::Quota> Find(security::QuotaType type, const host::Caller& caller) const;

  // Other threads learn of it within 5 ms. Returns Delay().
  Duration Record(const security::Quota& quota, double amount);
  // As security::BudgetTable.
  Duration Delay(const security::Quota& quota) const;
  Duration DelayBefore(const security::Quota& quota, double amount) const;

  // Records a connection and returns zero, or returns how long to hold it before closing it.
  Duration AdmitConnection(const host::Endpoint& peer);

  // An edge has delayed or refused a request.
  void CountThrottled(security::QuotaType type, Duration delay);
  // Of this thread since the process started, with an entry for every type.
  const ThrottleCounts& counts() const { return counts_; }

 private:
  class SharedBudgets;

  PersistentMap<security::QuotaEntity, security::QuotaValues> published_;
  security::QuotaRules rules_;
  ThrottleCounts counts_;
  const host::Clock& clock_;
  const std::unique_ptr<SharedBudgets> budgets_;
};

}  // namespace weir::access
