// SPDX-License-Identifier: Apache-2.0
// A simulated bucket, and the host::ObjectStore through which a process reaches it. It belongs to
// no world, so it can outlive one cluster and serve the next. It must outlive the programs that use
// it. Faults are what a caller sees after the store's own retries.
//
//   SimBucket bucket(seed);
//   host::Host host = bucket.Connect(world, "node-1", process.host());
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/host/host.h"
#include "common/host/object_store.h"
#include "tests/sim/chance.h"
#include "tests/sim/world.h"

namespace weir::sim {

enum class BucketOperation : uint8_t { kPut, kGet, kList, kDelete };

struct BucketRequest {
  BucketOperation operation = BucketOperation::kGet;
  std::string process;
  // The prefix of a listing.
  std::string key;
  std::optional<host::ByteRange> range = {};
};

// What happens to one request.
enum class BucketOutcome : uint8_t {
  kServed,
  // No effect, and kUnavailable: a 503.
  kThrottled,
  // No effect, and kReadOnly: a 403.
  kDenied,
  // No effect, and kUnreadable: a read of an archived object.
  kArchived,
  // No effect, and kUnavailable after the timeout.
  kTimedOut,
  // Takes effect, but the response is cut short: kUnavailable.
  kCutShort,
  // kUnavailable after the timeout, and takes effect up to `late_max` after that.
  kLandsLate,
  // kUnavailable after the timeout, and takes effect at LandHeldRequests.
  kHeld,
};

struct BucketFaults {
  enum class State : uint8_t { kUp, kDown, kReadOnly, kForbidden };

  State state = State::kUp;
  Duration latency_min = std::chrono::milliseconds(1);
  Duration latency_max = std::chrono::milliseconds(20);
  // For each request; 0 is unlimited.
  uint64_t bytes_per_second = 0;
  Duration timeout = std::chrono::seconds(2);
  Duration late_max = std::chrono::seconds(20);
  // Probabilities for each request. Only writes land late.
  double throttled = 0;
  double timed_out = 0;
  double cut_short = 0;
  double lands_late = 0;
  // The probability that a listing leaves out an object.
  double unlisted = 0;
};

class SimBucket {
 public:
  using Interceptor = std::function<std::optional<BucketOutcome>(const BucketRequest&)>;
  using Observer = std::function<void(const BucketRequest&)>;

  // Latencies and faults are drawn from `seed`, not from a world.
  explicit SimBucket(uint64_t seed);
  SimBucket(const SimBucket&) = delete;
  SimBucket& operator=(const SimBucket&) = delete;
  ~SimBucket();

  // Returns `host` with a store on its strand. Callbacks end with the process's life, but a write
  // that it has sent still lands.
  host::Host Connect(World& world, std::string process, host::Host host);

  // Apply to requests that start from now on.
  BucketFaults& faults() { return faults_; }
  // Replaces faults() for one process, until it is called with nullopt.
  void SetFaultsOf(const std::string& process, std::optional<BucketFaults> faults);
  // Ends all faults. Writes that are already late still land.
  void Heal();
  // Called as each request starts. An outcome that it returns overrides the faults.
  void Intercept(Interceptor interceptor) { interceptor_ = std::move(interceptor); }
  void LandHeldRequests();
  void SetPageSize(size_t entries) { page_size_ = entries; }

  // Called just before a Put or Delete takes effect, so objects() still has the old state.
  void Observe(Observer observer) { observers_.push_back(std::move(observer)); }

  // Tests may change them, which no observer sees.
  std::map<std::string, Bytes>& objects() { return objects_; }
  const std::map<std::string, Bytes>& objects() const { return objects_; }
  std::vector<std::string> KeysContaining(std::string_view part) const;
  // Inverts one byte of an existing object.
  void Corrupt(const std::string& key, size_t position);

  // Started so far, whatever their outcome.
  uint64_t requests(BucketOperation operation) const;
  uint64_t bytes_read() const { return bytes_read_; }
  // Puts and deletes that have started and will still take effect.
  size_t pending_writes() const { return pending_writes_; }

 private:
  class Store;

  const BucketFaults& FaultsOf(const std::string& process) const;
  BucketOutcome Admit(const BucketRequest& request);
  Duration Latency(const BucketRequest& request, uint64_t bytes);
  void Write(const BucketRequest& request, std::optional<Bytes> content);
  Result<Bytes> Read(const BucketRequest& request) const;
  host::ObjectListing List(const host::ListRequest& request, double unlisted);

  Chance chance_;
  BucketFaults faults_;
  std::map<std::string, BucketFaults> faults_by_process_;
  Interceptor interceptor_;
  std::vector<Observer> observers_;
  size_t page_size_ = 1000;
  std::map<std::string, Bytes> objects_;
  std::map<BucketOperation, uint64_t> requests_;
  uint64_t bytes_read_ = 0;
  size_t pending_writes_ = 0;
  std::vector<Task0> held_;
  std::vector<std::unique_ptr<Store>> stores_;
};

}  // namespace weir::sim
