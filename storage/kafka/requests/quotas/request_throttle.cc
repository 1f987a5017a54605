// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/quotas/request_throttle.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/access/quota/client_quotas.h"
#include "common/access/quota/partition_mutations.h"
#include "common/security/quota/meters.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/schema/create_partitions.h"
#include "storage/kafka/schema/create_topics.h"
#include "storage/kafka/schema/delete_topics.h"
#include "storage/kafka/schema/fetch.h"
#include "storage/kafka/schema/metadata.h"
#include "storage/kafka/schema/produce.h"
#include "storage/kafka/schema/sasl_authenticate.h"
#include "storage/kafka/schema/sasl_handshake.h"
#include "storage/kafka/schema/share_fetch.h"
#include "storage/kafka/schema/streams_group_heartbeat.h"

namespace weir::kafka {
namespace {

using security::QuotaType;

// Charged for each request, for what is not timed: its system calls, and its steps on other
// threads. In the simulation, where computing takes no time, it is all that a request costs.
constexpr Duration kRequestOverhead = std::chrono::microseconds(20);

template <class... Requests>
bool IsOneOf(const RequestFrame& frame) {
  return ((frame.api->request == &Requests::kMessage) || ...);
}

std::optional<QuotaType> VolumeTypeOf(const RequestFrame& frame) {
  if (IsOneOf<ProduceRequest>(frame)) return QuotaType::kProduce;
  if (IsOneOf<FetchRequest, ShareFetchRequest>(frame)) return QuotaType::kFetch;
  // The last two can create topics.
  if (IsOneOf<CreateTopicsRequest, CreatePartitionsRequest, DeleteTopicsRequest, MetadataRequest,
              StreamsGroupHeartbeatRequest>(frame)) {
    return QuotaType::kMutation;
  }
  return std::nullopt;
}

// The unit of request_percentage.
double HundredthsOfASecond(Duration time) {
  return std::chrono::duration<double, std::centi>(time).count();
}

}  // namespace

std::shared_ptr<RequestThrottle> RequestThrottle::For(const host::Host& host,
                                                      access::ClientQuotas& quotas,
                                                      const RequestFrame& frame,
                                                      const std::shared_ptr<Peer>& peer) {
  if (quotas.empty()) return nullptr;
  if (IsOneOf<ApiVersionsRequest, SaslHandshakeRequest, SaslAuthenticateRequest>(frame)) {
    return nullptr;
  }
  const std::optional<QuotaType> type = VolumeTypeOf(frame);
  auto time = quotas.Find(QuotaType::kRequestTime, peer->caller());
  auto volume = type ? quotas.Find(*type, peer->caller()) : std::nullopt;
  if (!time && !volume) return nullptr;
  auto throttle =
      std::make_shared<RequestThrottle>(host, quotas, peer, std::move(time), std::move(volume));
  if (const auto& quota = throttle->time_) {
    quotas.Record(*quota, HundredthsOfASecond(kRequestOverhead));
  }
  if (const auto& quota = throttle->volume_; quota && type == QuotaType::kProduce) {
    throttle->Throttle(*type, quotas.Record(*quota, static_cast<double>(frame.body.size())));
  }
  return throttle;
}

RequestThrottle::RequestThrottle(const host::Host& host, access::ClientQuotas& quotas,
                                 std::shared_ptr<Peer> peer, std::optional<security::Quota> time,
                                 std::optional<security::Quota> volume)
    : host_(host),
      quotas_(quotas),
      peer_(std::move(peer)),
      time_(std::move(time)),
      volume_(std::move(volume)) {}

void RequestThrottle::StartTiming() {
  if (time_ && !timing_since_) timing_since_ = host_.clock.Now();
}

void RequestThrottle::StopTiming() {
  if (!time_ || !timing_since_) return;
  const Duration taken = host_.clock.Now() - *timing_since_;
  timing_since_.reset();
  Throttle(QuotaType::kRequestTime, quotas_.Record(*time_, HundredthsOfASecond(taken)));
}

int32_t RequestThrottle::CapFetchBytes(int32_t max_bytes) const {
  if (!volume_) return max_bytes;
  const double window = volume_->rate * static_cast<double>(security::kQuotaWindowMin.count());
  return static_cast<int32_t>(std::min<double>(max_bytes, std::max(window, 1.0)));
}

bool RequestThrottle::AdmitFetch(size_t bytes) {
  if (bytes == 0) return true;
  const auto amount = static_cast<double>(bytes);
  if (volume_) Throttle(QuotaType::kFetch, quotas_.DelayBefore(*volume_, amount));
  if (delay_ > Duration::zero()) return false;
  if (volume_) quotas_.Record(*volume_, amount);
  return true;
}

std::optional<int32_t> RequestThrottle::AdmitShareFetch(int32_t max_bytes) {
  if (!volume_) return max_bytes;
  Throttle(QuotaType::kFetch, quotas_.DelayBefore(*volume_, 0));
  if (delay_ > Duration::zero()) return std::nullopt;
  // One second of the quota, which is then the most by which a consumer can exceed it.
  return static_cast<int32_t>(std::min<double>(max_bytes, volume_->rate));
}

void RequestThrottle::ChargeShareFetch(size_t bytes) {
  if (volume_ && bytes > 0) quotas_.Record(*volume_, static_cast<double>(bytes));
}

Answer<void> RequestThrottle::AdmitMutations(int32_t partitions, bool can_be_refused) {
  if (!volume_ || partitions == 0) return {};
  const Duration debt = quotas_.Delay(*volume_);
  const bool is_refused = can_be_refused && debt > Duration::zero();
  is_slowed_by_mutations_ = is_slowed_by_mutations_ || is_refused || !can_be_refused;
  if (is_refused) return std::unexpected(access::TooManyMutations(debt));
  quotas_.Record(*volume_, partitions);
  return {};
}

void RequestThrottle::RefundMutations(int32_t partitions) {
  if (volume_) quotas_.Record(*volume_, -partitions);
}

int32_t RequestThrottle::Finish() {
  StopTiming();
  // Only now is it known which changes have failed, and were refunded.
  if (volume_ && is_slowed_by_mutations_) Throttle(QuotaType::kMutation, quotas_.Delay(*volume_));
  is_finished_ = true;
  if (delay_ == Duration::zero()) return 0;
  quotas_.CountThrottled(exceeded_, delay_);
  MuteConnection();
  return static_cast<int32_t>(std::chrono::ceil<std::chrono::milliseconds>(delay_).count());
}

// What is charged after the response delays the client's next request.
void RequestThrottle::Throttle(QuotaType type, Duration delay) {
  if (is_finished_ || delay <= delay_) return;
  delay_ = delay;
  exceeded_ = type;
  hold_ = peer_->HoldNext();
}

// The timer ends with the connection, or a client that reconnects would pile them up.
void RequestThrottle::MuteConnection() {
  auto while_connected = std::make_shared<std::shared_ptr<const void>>();
  const host::Strand::TimerId timer = host_.strand.RunAt(
      host_.clock.Now() + delay_, [hold = std::exchange(hold_, nullptr), while_connected] {});
  *while_connected = peer_->WhenGone([&strand = host_.strand, timer] { strand.Cancel(timer); });
}

}  // namespace weir::kafka
