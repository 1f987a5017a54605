// SPDX-License-Identifier: Apache-2.0
#include "storage/grpc/throttling.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "common/access/quota/partition_mutations.h"
#include "common/edge/methods.h"
#include "common/edge/refusal_status.h"
#include "proto/admin/admin.pb.h"
#include "proto/log/log.pb.h"

namespace weir::grpc_edge {
namespace {

using security::Quota;
using security::QuotaType;

// Unlike a Kafka connection, a gRPC client can go on sending while its calls are delayed.
constexpr int kDelayedCallsMax = 64;
// Beyond this its client has probably given up before the call is served.
constexpr Duration kUnaryDelayMax = std::chrono::seconds(20);
// A budget that is barely exceeded stays so until its oldest sample expires.
constexpr Duration kFetchPauseMin = std::chrono::milliseconds(100);
// Of a request that waits, and that no memory budget covers.
constexpr size_t kWaitingRequestBytesMax = 256 << 10;

// A fetch is charged after it is read, and many may be under way, so each reads little.
size_t BytesInASecond(const Quota& quota, size_t at_most) {
  return static_cast<size_t>(std::min(static_cast<double>(at_most), std::max(quota.rate, 1.0)));
}

Refusal TooManyBytes(std::string_view key) {
  return {ErrorCode::kThrottlingQuotaExceeded,
          "this client is far beyond its " + std::string(key) +
              "; wait for earlier calls to be answered, and try again"};
}

class UnaryThrottle : public std::enable_shared_from_this<UnaryThrottle> {
 public:
  UnaryThrottle(const host::Host& host, access::ClientQuotas& quotas,
                const broker::Catalog& catalog)
      : host_(host), quotas_(quotas), catalog_(catalog) {}

  // The records are appended at once, so that they hold no memory; the response waits.
  void Append(const host::UnaryMethod& method, const host::Caller& caller, Bytes message,
              host::Reply reply) {
    const std::optional<Quota> quota = quotas_.Find(QuotaType::kProduce, caller);
    if (!quota) return method(caller, std::move(message), std::move(reply));
    if (!HasRoomFor(*quota) || quotas_.Delay(*quota) > kUnaryDelayMax) {
      return Reject(*quota, TooManyBytes("producer_byte_rate"), std::move(reply));
    }
    const Duration delay = quotas_.Record(*quota, static_cast<double>(message.size()));
    if (delay == Duration::zero()) return method(caller, std::move(message), std::move(reply));
    method(caller, std::move(message),
           [self = shared_from_this(), place = TakePlace(*quota, delay), delay,
            reply = std::move(reply)](host::CallStatus status, Pieces response) mutable {
             self->After(std::min(delay, kUnaryDelayMax),
                         [place, status = std::move(status), response = std::move(response),
                          reply = std::move(reply)]() mutable {
                           reply(std::move(status), std::move(response));
                         });
           });
  }

  // The request waits, so that no records are held meanwhile.
  void Fetch(const host::UnaryMethod& method, const host::Caller& caller, Bytes message,
             host::Reply reply) {
    const std::optional<Quota> quota = quotas_.Find(QuotaType::kFetch, caller);
    log::v1::FetchRequest request;
    if (!quota || !edge::Decode(message, &request) || request.max_bytes() < 0) {
      return method(caller, std::move(message), std::move(reply));
    }
    const Duration delay = quotas_.Delay(*quota);
    if (!MayWait(*quota, delay, message)) {
      return Reject(*quota, TooManyBytes("consumer_byte_rate"), std::move(reply));
    }
    const auto asked = static_cast<size_t>(request.max_bytes());
    request.set_max_bytes(
        static_cast<int32_t>(BytesInASecond(*quota, asked == 0 ? kFetchBytesDefault : asked)));
    auto charge = [&quotas = quotas_, quota = *quota, reply = std::move(reply)](
                      host::CallStatus status, Pieces response) mutable {
      quotas.Record(quota, static_cast<double>(SizeOf(response)));
      reply(std::move(status), std::move(response));
    };
    ServeAfter(*quota, delay, method, caller, Join(edge::Encode(request)), std::move(charge));
  }

  // A change is charged when it arrives, and waits for the debt of those before it.
  template <class Request>
  void Mutate(const host::UnaryMethod& method, const host::Caller& caller, Bytes message,
              host::Reply reply) {
    const std::optional<Quota> quota = quotas_.Find(QuotaType::kMutation, caller);
    Request request;
    const int32_t partitions = quota && edge::Decode(message, &request)
                                   ? access::MutationsOf(catalog_.image(), request)
                                   : 0;
    if (!quota || partitions == 0) return method(caller, std::move(message), std::move(reply));
    const Duration debt = quotas_.Delay(*quota);
    if (!MayWait(*quota, debt, message)) {
      return Reject(*quota, access::TooManyMutations(debt), std::move(reply));
    }
    quotas_.Record(*quota, partitions);
    auto refund = [&quotas = quotas_, quota = *quota, partitions, reply = std::move(reply)](
                      host::CallStatus status, Pieces response) mutable {
      if (!status.ok() && access::IsRefunded(edge::ToRefusal(status).code)) {
        quotas.Record(quota, -partitions);
      }
      reply(std::move(status), std::move(response));
    };
    ServeAfter(*quota, debt, method, caller, std::move(message), std::move(refund));
  }

 private:
  // What Log/Fetch takes for a max_bytes of 0.
  static constexpr size_t kFetchBytesDefault = 1 << 20;

  bool HasRoomFor(const Quota& quota) const {
    const auto found = delayed_.find(quota.budget);
    return found == delayed_.end() || found->second < kDelayedCallsMax;
  }
  bool MayWait(const Quota& quota, Duration delay, const Bytes& message) const {
    return delay == Duration::zero() || (delay <= kUnaryDelayMax && HasRoomFor(quota) &&
                                         message.size() <= kWaitingRequestBytesMax);
  }

  // The call counts as delayed for as long as somebody holds the result.
  std::shared_ptr<const void> TakePlace(const Quota& quota, Duration delay) {
    quotas_.CountThrottled(quota.budget.type, delay);
    const auto place = delayed_.try_emplace(quota.budget).first;
    ++place->second;
    return {nullptr, [self = shared_from_this(), place](const void*) {
              if (--place->second == 0) self->delayed_.erase(place);
            }};
  }

  void Reject(const Quota& quota, const Refusal& refusal, host::Reply reply) {
    quotas_.CountThrottled(quota.budget.type, {});
    reply(edge::ToStatus(refusal), {});
  }

  void After(Duration delay, Callback<void()> task) const {
    host_.strand.RunAt(host_.clock.Now() + delay, std::move(task));
  }

  void ServeAfter(const Quota& quota, Duration delay, const host::UnaryMethod& method,
                  const host::Caller& caller, Bytes message, host::Reply reply) {
    if (delay == Duration::zero()) return method(caller, std::move(message), std::move(reply));
    After(delay, [place = TakePlace(quota, delay), method, caller, message = std::move(message),
                  reply = std::move(reply)]() mutable {
      method(caller, std::move(message), std::move(reply));
    });
  }

  const host::Host host_;
  access::ClientQuotas& quotas_;
  const broker::Catalog& catalog_;
  std::map<security::BudgetKey, int> delayed_;
};

}  // namespace

host::Methods WithQuotas(host::Methods methods, const host::Host& host,
                         access::ClientQuotas& quotas, const broker::Catalog& catalog) {
  const auto throttle = std::make_shared<UnaryThrottle>(host, quotas, catalog);
  const auto wrap = [&](const std::string& name, auto serve) {
    auto& method = std::get<host::UnaryMethod>(methods.at(name));
    method = std::bind_front(serve, throttle, std::move(method));
  };
  wrap(log::v1::Log::kAppend, &UnaryThrottle::Append);
  wrap(log::v1::Log::kFetch, &UnaryThrottle::Fetch);
  wrap(admin::v1::Topics::kCreateTopic, &UnaryThrottle::Mutate<admin::v1::CreateTopicRequest>);
  wrap(admin::v1::Topics::kAddPartitions, &UnaryThrottle::Mutate<admin::v1::AddPartitionsRequest>);
  wrap(admin::v1::Topics::kDeleteTopic, &UnaryThrottle::Mutate<admin::v1::DeleteTopicRequest>);
  return methods;
}

StreamThrottle::StreamThrottle(const host::Host& host, access::ClientQuotas& quotas,
                               const host::Caller& caller, std::function<void()> resumed)
    : clock_(host.clock),
      quotas_(quotas),
      caller_(caller),
      timer_(host.strand, [this, resumed = std::move(resumed)] {
        is_paused_ = false;
        resumed();
      }) {}

void StreamThrottle::Appended(size_t bytes) {
  if (const auto quota = quotas_.Find(QuotaType::kProduce, caller_)) {
    Pause(QuotaType::kProduce, quotas_.Record(*quota, static_cast<double>(bytes)));
  }
}

bool StreamThrottle::MayFetch() {
  const auto quota = is_paused_ ? std::nullopt : quotas_.Find(QuotaType::kFetch, caller_);
  const Duration delay = quota ? quotas_.Delay(*quota) : Duration();
  if (delay > Duration::zero()) Pause(QuotaType::kFetch, std::max(delay, kFetchPauseMin));
  return !is_paused_;
}

size_t StreamThrottle::CapFetchBytes(size_t max_bytes) const {
  const auto quota = quotas_.Find(QuotaType::kFetch, caller_);
  return quota ? BytesInASecond(*quota, max_bytes) : max_bytes;
}

void StreamThrottle::Fetched(size_t bytes) {
  if (const auto quota = quotas_.Find(QuotaType::kFetch, caller_)) {
    quotas_.Record(*quota, static_cast<double>(bytes));
  }
}

void StreamThrottle::Pause(QuotaType type, Duration delay) {
  if (delay == Duration::zero()) return;
  quotas_.CountThrottled(type, delay);
  is_paused_ = true;
  timer_.Set(clock_.Now() + delay);
}

}  // namespace weir::grpc_edge
