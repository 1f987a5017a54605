// SPDX-License-Identifier: Apache-2.0
// Client quotas on the gRPC port: the budgets of Kafka's port, enforced by delaying. One strand;
// the quotas and the catalog outlive every call.
#pragma once

#include <cstddef>
#include <functional>

#include "common/access/quota/client_quotas.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "storage/broker/catalog.h"

namespace weir::grpc_edge {

// Puts quotas in front of the unary methods that append, fetch, or create and delete partitions.
// Callers have their identity by then. A call that would wait too long, or beside too many others
// of its budget, is refused with THROTTLING_QUOTA_EXCEEDED.
host::Methods WithQuotas(host::Methods methods, const host::Host& host,
                         access::ClientQuotas& quotas, const broker::Catalog& catalog);

// The byte quota of one stream.
class StreamThrottle {
 public:
  // `resumed` is called when a pause is over. `caller` outlives this.
  StreamThrottle(const host::Host& host, access::ClientQuotas& quotas, const host::Caller& caller,
                 std::function<void()> resumed);

  bool is_paused() const { return is_paused_; }

  // Charges an append, and pauses if the budget is exceeded.
  void Appended(size_t bytes);

  // False: it is paused, because the budget is exceeded.
  [[nodiscard]] bool MayFetch();
  size_t CapFetchBytes(size_t max_bytes) const;
  void Fetched(size_t bytes);

 private:
  void Pause(security::QuotaType type, Duration delay);

  const host::Clock& clock_;
  access::ClientQuotas& quotas_;
  const host::Caller& caller_;
  bool is_paused_ = false;
  host::DeadlineTimer timer_;
};

}  // namespace weir::grpc_edge
