// SPDX-License-Identifier: Apache-2.0
// Applies a client's quotas to one request, as Kafka does: the response leaves at once and names
// the delay, and the connection is not read for that long. On the strand of the connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "common/host/host.h"
#include "common/security/quota/quota_rules.h"

namespace weir::access {
class ClientQuotas;
}  // namespace weir::access

namespace weir::kafka {

class Peer;
struct RequestFrame;

class RequestThrottle {
 public:
  // Null if the request is exempt, or its client has no quota that applies to it. Charges a Produce
  // request's bytes. `quotas` outlives every call of a method.
  static std::shared_ptr<RequestThrottle> For(const host::Host& host, access::ClientQuotas& quotas,
                                              const RequestFrame& frame,
                                              const std::shared_ptr<Peer>& peer);

  RequestThrottle(const host::Host& host, access::ClientQuotas& quotas, std::shared_ptr<Peer> peer,
                  std::optional<security::Quota> time, std::optional<security::Quota> volume);

  // The time between the two counts against request_percentage. They do not nest: starting again
  // changes nothing, and the first stop counts.
  void StartTiming();
  void StopTiming();

  // A fetch of more than this would never fit into the quota's window.
  int32_t CapFetchBytes(int32_t max_bytes) const;
  // False: the response must be empty, and its bytes were not charged.
  [[nodiscard]] bool AdmitFetch(size_t bytes);

  // Acquired records cannot be withheld, and their locks would expire while their consumer is
  // muted. So a share fetch is charged afterwards, and the next one is delayed. Returns how many
  // bytes it may acquire, or nothing while the client is over its quota.
  std::optional<int32_t> AdmitShareFetch(int32_t max_bytes);
  void ChargeShareFetch(size_t bytes);

  // Charges them. While the budget is in debt, a client that knows THROTTLING_QUOTA_EXCEEDED is
  // refused; an older one is served and delayed.
  Answer<void> AdmitMutations(int32_t partitions, bool can_be_refused);
  void RefundMutations(int32_t partitions);

  // For the response, when it is about to be written: its throttle_time_ms.
  int32_t Finish();

 private:
  void Throttle(security::QuotaType type, Duration delay);
  void MuteConnection();

  const host::Host host_;
  access::ClientQuotas& quotas_;
  const std::shared_ptr<Peer> peer_;
  const std::optional<security::Quota> time_;
  // Of bytes or of mutations, by the request's API.
  const std::optional<security::Quota> volume_;
  std::optional<Instant> timing_since_;
  bool is_slowed_by_mutations_ = false;
  bool is_finished_ = false;
  // The longest delay counts, not their sum.
  Duration delay_{};
  security::QuotaType exceeded_ = security::QuotaType::kRequestTime;
  // From the first delay on, so that pipelined requests do not slip in before the response.
  std::shared_ptr<const void> hold_;
};

}  // namespace weir::kafka
