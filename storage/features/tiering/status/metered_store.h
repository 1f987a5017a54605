// SPDX-License-Identifier: Apache-2.0
// An object store that passes each request on to another one, counts it under the topic that its
// key names, and remembers whether requests have recently failed or been slow. One strand.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "common/host/clock.h"
#include "common/host/object_store.h"
#include "storage/features/tiering/status/usage.h"

namespace weir::tier {

class MeteredStore final : public host::ObjectStore {
 public:
  // A request that takes this long is slow, even one for the largest object.
  static constexpr Duration kSlow = std::chrono::seconds(5);
  // How long a failed read or a slow request counts, unless it happens again.
  static constexpr Duration kMemory = std::chrono::seconds(15);

  // `store` and `clock` outlive this.
  MeteredStore(host::ObjectStore& store, const host::Clock& clock,
               std::function<bool(const TopicId&)> topic_exists);

  const std::string& location() const override { return store_.location(); }
  void Put(std::string key, Pieces content, Callback<void(Result<void>)> done) override;
  void Get(std::string key, std::optional<host::ByteRange> range,
           Callback<void(Result<Bytes>)> done) override;
  void List(host::ListRequest request, Callback<void(Result<host::ObjectListing>)> done) override;
  void Delete(std::string key, Callback<void(Result<void>)> done) override;

  void Forget(const TopicId& topic) { usage_.topics.erase(topic); }

  const StoreUsage& usage() const { return usage_; }
  // Why the last Get failed, if it did so recently and the cause may remain.
  std::optional<Error> RecentReadFailure() const;
  bool IsSlow() const;

 private:
  template <class T>
  Callback<void(Result<T>)> Metered(StoreOperation operation, const std::string& key,
                                    size_t sent_bytes, Callback<void(Result<T>)> done);
  // `failure` is null for a success.
  TopicUsage& Count(StoreOperation operation, const TopicId& topic, Instant started_at,
                    const Error* failure);

  host::ObjectStore& store_;
  const host::Clock& clock_;
  const std::function<bool(const TopicId&)> topic_exists_;
  StoreUsage usage_;
  // When each pending request started.
  std::multiset<Instant> pending_;
  std::optional<Error> read_failure_;
  Instant read_failed_at_;
  std::optional<Instant> was_slow_at_;
  Lifetime lifetime_;
};

}  // namespace weir::tier
