// SPDX-License-Identifier: Apache-2.0
#include "tests/sim/sim_bucket.h"

#include <glog/logging.h>

#include <utility>

namespace weir::sim {
namespace {

bool IsWrite(const BucketRequest& request) {
  return request.operation == BucketOperation::kPut ||
         request.operation == BucketOperation::kDelete;
}

bool TakesEffect(BucketOutcome outcome) {
  return outcome != BucketOutcome::kThrottled && outcome != BucketOutcome::kDenied &&
         outcome != BucketOutcome::kArchived && outcome != BucketOutcome::kTimedOut;
}

bool TimesOut(BucketOutcome outcome) {
  return outcome == BucketOutcome::kTimedOut || outcome == BucketOutcome::kLandsLate ||
         outcome == BucketOutcome::kHeld;
}

std::unexpected<Error> FailureOf(BucketOutcome outcome, const std::string& key) {
  if (outcome == BucketOutcome::kDenied) {
    return Fail(Error::Kind::kReadOnly, key + ": access is denied (403)");
  }
  if (outcome == BucketOutcome::kArchived) {
    return Fail(Error::Kind::kUnreadable, key + ": the object is archived (403)");
  }
  if (outcome == BucketOutcome::kThrottled) {
    return Fail(Error::Kind::kUnavailable, key + ": the store is overloaded (503)");
  }
  return Fail(
      Error::Kind::kUnavailable,
      key + (TimesOut(outcome) ? ": the request timed out" : ": the response was cut short"));
}

}  // namespace

// A response is a timer of the caller's strand, so it waits while the process is paused and is
// dropped when it ends. The effect of a write is an event of the world, which outlives the process.
class SimBucket::Store final : public host::ObjectStore {
 public:
  Store(SimBucket& bucket, World& world, std::string process, host::Host host)
      : bucket_(bucket), world_(world), process_(std::move(process)), host_(host) {}

  const std::string& location() const override { return location_; }

  void Put(std::string key, Pieces content, Callback<void(Result<void>)> done) override {
    // A copy, because borrowed pieces would count against the process's memory for ever.
    Write({BucketOperation::kPut, process_, std::move(key)},
          Bytes::FromString(Join(content).ToString()), std::move(done));
  }

  void Delete(std::string key, Callback<void(Result<void>)> done) override {
    Write({BucketOperation::kDelete, process_, std::move(key)}, std::nullopt, std::move(done));
  }

  void Get(std::string key, std::optional<host::ByteRange> range,
           Callback<void(Result<Bytes>)> done) override {
    const BucketRequest request{BucketOperation::kGet, process_, std::move(key), range};
    const uint64_t size = bucket_.Read(request).value_or(Bytes()).size();
    Read<Bytes>(request, size, std::move(done), [this, request] {
      Result<Bytes> read = bucket_.Read(request);
      if (read) bucket_.bytes_read_ += read->size();
      return read;
    });
  }

  void List(host::ListRequest request, Callback<void(Result<host::ObjectListing>)> done) override {
    Read<host::ObjectListing>(
        {BucketOperation::kList, process_, request.prefix}, 0, std::move(done),
        [this, request] { return bucket_.List(request, bucket_.FaultsOf(process_).unlisted); });
  }

 private:
  Duration ResponseTime(const BucketRequest& request, BucketOutcome outcome, uint64_t bytes) {
    return TimesOut(outcome) ? bucket_.FaultsOf(process_).timeout : bucket_.Latency(request, bytes);
  }

  void After(Duration delay, Task0 task) {
    host_.strand.RunAt(host_.clock.Now() + delay, std::move(task));
  }

  // Reads halfway, so that the result may be stale when it arrives.
  template <class T>
  void Read(const BucketRequest& request, uint64_t bytes, Callback<void(Result<T>)> done,
            Callback<Result<T>()> read) {
    const BucketOutcome outcome = bucket_.Admit(request);
    const Duration half = ResponseTime(request, outcome, bytes) / 2;
    After(half, [this, half, outcome, key = request.key, read = std::move(read),
                 done = std::move(done)]() mutable {
      Result<T> result = outcome == BucketOutcome::kServed ? read() : FailureOf(outcome, key);
      After(half, [result = std::move(result), done = std::move(done)]() mutable {
        done(std::move(result));
      });
    });
  }

  void Write(const BucketRequest& request, const std::optional<Bytes>& content,
             Callback<void(Result<void>)> done) {
    const BucketOutcome outcome = bucket_.Admit(request);
    const Duration takes = ResponseTime(request, outcome, content ? content->size() : 0);
    auto is_pending = std::make_shared<bool>(TakesEffect(outcome));
    auto land = [&bucket = bucket_, is_pending, request, content] {
      if (std::exchange(*is_pending, false)) bucket.Write(request, content);
    };
    if (*is_pending) ++bucket_.pending_writes_;
    if (outcome == BucketOutcome::kHeld) {
      bucket_.held_.emplace_back(land);
    } else if (outcome == BucketOutcome::kLandsLate) {
      const Duration late_max = bucket_.FaultsOf(process_).late_max;
      world_.After(takes + bucket_.chance_.Between(Duration(0), late_max), land);
    } else if (*is_pending) {
      world_.After(takes / 2, land);
    }
    After(takes, [outcome, land, key = request.key, done = std::move(done)]() mutable {
      if (outcome != BucketOutcome::kServed) return done(FailureOf(outcome, key));
      // The process's clock may run ahead of the world's.
      land();
      done({});
    });
  }

  SimBucket& bucket_;
  World& world_;
  const std::string process_;
  const host::Host host_;
  const std::string location_ = "s3://simulated/weir";
};

SimBucket::SimBucket(uint64_t seed) : chance_(seed) {}
SimBucket::~SimBucket() = default;

host::Host SimBucket::Connect(World& world, std::string process, host::Host host) {
  stores_.push_back(std::make_unique<Store>(*this, world, std::move(process), host));
  host.objects = stores_.back().get();
  return host;
}

void SimBucket::SetFaultsOf(const std::string& process, std::optional<BucketFaults> faults) {
  faults_by_process_.erase(process);
  if (faults) faults_by_process_.emplace(process, *faults);
}

void SimBucket::Heal() {
  faults_ = {};
  faults_by_process_.clear();
  interceptor_ = nullptr;
}

void SimBucket::LandHeldRequests() {
  for (Task0& land : std::exchange(held_, {})) land();
}

std::vector<std::string> SimBucket::KeysContaining(std::string_view part) const {
  std::vector<std::string> keys;
  for (const auto& [key, content] : objects_) {
    if (key.contains(part)) keys.push_back(key);
  }
  return keys;
}

void SimBucket::Corrupt(const std::string& key, size_t position) {
  std::string content = objects_.at(key).ToString();
  content.at(position) = static_cast<char>(~content.at(position));
  objects_[key] = Bytes::FromString(std::move(content));
}

uint64_t SimBucket::requests(BucketOperation operation) const {
  const auto count = requests_.find(operation);
  return count == requests_.end() ? 0 : count->second;
}

const BucketFaults& SimBucket::FaultsOf(const std::string& process) const {
  const auto own = faults_by_process_.find(process);
  return own == faults_by_process_.end() ? faults_ : own->second;
}

BucketOutcome SimBucket::Admit(const BucketRequest& request) {
  ++requests_[request.operation];
  if (const auto chosen = interceptor_ ? interceptor_(request) : std::nullopt) return *chosen;
  using State = BucketFaults::State;
  const BucketFaults& faults = FaultsOf(request.process);
  if (faults.state == State::kDown) return BucketOutcome::kTimedOut;
  if (faults.state == State::kForbidden) return BucketOutcome::kDenied;
  if (faults.state == State::kReadOnly && IsWrite(request)) return BucketOutcome::kDenied;
  if (chance_.Happens(faults.throttled)) return BucketOutcome::kThrottled;
  if (chance_.Happens(faults.timed_out)) return BucketOutcome::kTimedOut;
  if (chance_.Happens(faults.cut_short)) return BucketOutcome::kCutShort;
  if (IsWrite(request) && chance_.Happens(faults.lands_late)) return BucketOutcome::kLandsLate;
  return BucketOutcome::kServed;
}

Duration SimBucket::Latency(const BucketRequest& request, uint64_t bytes) {
  const BucketFaults& faults = FaultsOf(request.process);
  const Duration first_byte = chance_.Between(faults.latency_min, faults.latency_max);
  if (faults.bytes_per_second == 0) return first_byte;
  return first_byte + std::chrono::microseconds(bytes * 1'000'000 / faults.bytes_per_second);
}

void SimBucket::Write(const BucketRequest& request, std::optional<Bytes> content) {
  CHECK_GT(pending_writes_, 0U);
  --pending_writes_;
  for (const Observer& observer : observers_) observer(request);
  objects_.erase(request.key);
  if (content) objects_.emplace(request.key, std::move(*content));
}

Result<Bytes> SimBucket::Read(const BucketRequest& request) const {
  const auto object = objects_.find(request.key);
  if (object == objects_.end()) {
    return Fail(Error::Kind::kNotFound, request.key + ": no such object (404)");
  }
  if (!request.range) return object->second;
  if (request.range->size == 0 || request.range->position >= object->second.size()) {
    return Fail(Error::Kind::kInvalid, request.key + ": the range is outside the object (416)");
  }
  return object->second.Slice(request.range->position, request.range->size);
}

host::ObjectListing SimBucket::List(const host::ListRequest& request, double unlisted) {
  host::ObjectListing page;
  // The continuation is the first key of the next page.
  auto object = objects_.lower_bound(std::max(request.prefix, request.continuation));
  for (; object != objects_.end() && object->first.starts_with(request.prefix); ++object) {
    const std::string& key = object->first;
    if (!page.folders.empty() && key.starts_with(page.folders.back())) continue;
    if (page.objects.size() + page.folders.size() == page_size_) {
      page.continuation = key;
      break;
    }
    const size_t slash = key.find('/', request.prefix.size());
    if (request.groups_folders && slash != std::string::npos) {
      page.folders.push_back(key.substr(0, slash + 1));
    } else if (!chance_.Happens(unlisted)) {
      page.objects.push_back({key, object->second.size()});
    }
  }
  return page;
}

}  // namespace weir::sim
