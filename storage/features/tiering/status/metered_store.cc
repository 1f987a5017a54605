// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/status/metered_store.h"

#include <type_traits>
#include <utility>

#include "storage/features/tiering/core/keys.h"

namespace weir::tier {

MeteredStore::MeteredStore(host::ObjectStore& store, const host::Clock& clock,
                           std::function<bool(const TopicId&)> topic_exists)
    : store_(store), clock_(clock), topic_exists_(std::move(topic_exists)) {}

template <class T>
Callback<void(Result<T>)> MeteredStore::Metered(StoreOperation operation, const std::string& key,
                                                size_t sent_bytes, Callback<void(Result<T>)> done) {
  return lifetime_.Bind([this, operation, sent_bytes, topic = TopicOfKey(key).value_or(TopicId()),
                         started_at = pending_.insert(clock_.Now()),
                         done = std::move(done)](Result<T> result) mutable {
    const bool has_failed = !result && !host::IsDamage(result.error());
    TopicUsage& usage =
        Count(operation, topic, *started_at, has_failed ? &result.error() : nullptr);
    pending_.erase(started_at);
    if (result) usage.uploaded_bytes += static_cast<int64_t>(sent_bytes);
    if constexpr (std::is_same_v<T, Bytes>) {
      if (result) usage.downloaded_bytes += static_cast<int64_t>(result->size());
    }
    done(std::move(result));
  });
}

TopicUsage& MeteredStore::Count(StoreOperation operation, const TopicId& topic, Instant started_at,
                                const Error* failure) {
  const Instant now = clock_.Now();
  usage_.latencies[operation].Observe(now - started_at);
  if (failure == nullptr && now - started_at >= kSlow) was_slow_at_ = now;
  if (operation == kGetObject) {
    read_failure_ = failure != nullptr ? std::optional(*failure) : std::nullopt;
    read_failed_at_ = now;
  }
  // An outage is over when the store responds, even if nobody reads again.
  if (failure == nullptr && read_failure_ && read_failure_->kind == Error::Kind::kUnavailable) {
    read_failure_.reset();
  }
  TopicUsage& usage = usage_.topics[topic_exists_(topic) ? topic : TopicId()];
  ++usage.requests[operation];
  if (failure != nullptr) ++usage.failures[operation];
  return usage;
}

void MeteredStore::Put(std::string key, Pieces content, Callback<void(Result<void>)> done) {
  auto metered = Metered<void>(kPutObject, key, SizeOf(content), std::move(done));
  store_.Put(std::move(key), std::move(content), std::move(metered));
}

void MeteredStore::Get(std::string key, std::optional<host::ByteRange> range,
                       Callback<void(Result<Bytes>)> done) {
  auto metered = Metered<Bytes>(kGetObject, key, 0, std::move(done));
  store_.Get(std::move(key), range, std::move(metered));
}

void MeteredStore::List(host::ListRequest request,
                        Callback<void(Result<host::ObjectListing>)> done) {
  auto metered = Metered<host::ObjectListing>(kListObjects, request.prefix, 0, std::move(done));
  store_.List(std::move(request), std::move(metered));
}

void MeteredStore::Delete(std::string key, Callback<void(Result<void>)> done) {
  auto metered = Metered<void>(kDeleteObject, key, 0, std::move(done));
  store_.Delete(std::move(key), std::move(metered));
}

std::optional<Error> MeteredStore::RecentReadFailure() const {
  return clock_.Now() - read_failed_at_ < kMemory ? read_failure_ : std::nullopt;
}

bool MeteredStore::IsSlow() const {
  const Instant now = clock_.Now();
  return (was_slow_at_ && now - *was_slow_at_ < kMemory) ||
         (!pending_.empty() && now - *pending_.begin() >= kSlow);
}

}  // namespace weir::tier
