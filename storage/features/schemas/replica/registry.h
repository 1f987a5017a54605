// SPDX-License-Identifier: Apache-2.0
// The schema registry as one shard sees it: the node's latest snapshot, the schemas that the shard
// has parsed, and the way to the log's leader. Everything else in the feature is built on it. One
// strand.
#pragma once

#include <chrono>
#include <list>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "common/host/work.h"
#include "storage/features/schemas/config.h"
#include "storage/features/schemas/core/decide.h"
#include "storage/features/schemas/core/log_format.h"
#include "storage/features/schemas/core/parsed_schemas.h"
#include "storage/features/schemas/core/rejection.h"
#include "storage/shard/shard_core.h"

namespace weir::registry {

// How long a change waits for a leader.
inline constexpr Duration kWritePatience = std::chrono::seconds(15);

class Registry {
 public:
  // `core` outlives it.
  Registry(const storage::ShardCore& core, const Config& config);

  const storage::ShardCore& core() const { return core_; }
  const Config& config() const { return config_; }
  const Lifetime& lifetime() const { return lifetime_; }

  // Whether this node knows of a log. Without one, no record can have a schema.
  bool has_log() const;
  // The state is empty until the node has read the log once.
  bool is_loaded() const { return snapshot_ != nullptr; }
  // It changes between turns of the strand, so a task that waits takes a copy.
  const State& state() const;
  // It stays the same for as long as the state does.
  Position last_change() const { return snapshot_ ? snapshot_->last_change : Position(); }
  DecisionLimits limits() const;
  int32_t MaxIdOf(const std::string& context) const;
  // A job may take a copy to another thread, and have this one adopt it afterwards.
  ParsedSchemas& parsed() { return parsed_; }

  // Waits briefly for the changes that the leader has committed. If the leader does not respond, it
  // succeeds with what the node has, so that reads go on during a failover.
  host::Task<Outcome<void>> Refresh();
  // Waits until the state has every change that was acknowledged before the call, which takes a
  // write through the log. Only after that is a miss certain. Concurrent calls share a write.
  // While there is no log, it asks the active controller instead, and the state stays empty.
  host::Task<Outcome<void>> Confirm();
  // Has the leader decide a command, and repeats it after a failover. After a success, the state
  // has its effect unless this node cannot read the log.
  host::Task<Outcome<node::v1::SchemaResult>> Submit(node::v1::SchemaCommand command,
                                                     Instant deadline);

  // Runs `job(ParsedSchemas&)` on a work thread, one job at a time. It must own what it uses.
  template <class Job, class T = std::invoke_result_t<Job&, ParsedSchemas&>>
  host::Task<T> Compute(Job job) {
    const ParsedSchemas before = parsed_;
    auto after = std::make_shared<ParsedSchemas>(before);
    auto run = [after, job = std::move(job)]() mutable { return job(*after); };
    T result = co_await host::Computed(work_, std::move(run));
    parsed_.Adopt(before, *after);
    co_return result;
  }

  // From the node's LogFollower.
  void Publish(std::shared_ptr<const Snapshot> snapshot);
  // On the writer's shard.
  void ImageChanged(const metadata::Image& before, const metadata::Image& after);
  // False if the state does not cover `position` by then.
  host::Task<bool> Reach(Position position, Instant deadline);

 private:
  using Done = Callback<void(Outcome<void>)>;
  // Those who arrive while a round runs wait for the next one, because it may predate their call.
  struct Barrier {
    host::Task<Outcome<void>> (Registry::*round)();
    std::vector<Done> waiting = {};
    bool is_running = false;
  };
  struct Reacher {
    Position position;
    Callback<void(bool)> done;
    host::Strand::TimerId timer = 0;
  };

  void Join(Barrier& barrier, Done done);
  host::Task<void> RunRounds(Barrier& barrier);
  host::Task<void> SkipMirroredIds();
  host::Task<Outcome<void>> RefreshRound();
  host::Task<Outcome<void>> ConfirmRound();
  Outcome<void> CheckMayCreateLog() const;
  host::Task<Outcome<void>> EnsureLog();
  host::Task<Outcome<void>> Await(Position position, Instant deadline);
  template <class Request, class Response>
  host::Task<Outcome<Response>> AskLeader(rpc::Method<Request, Response> method, Request request,
                                          Instant deadline);

  const storage::ShardCore& core_;
  const Config config_;
  std::shared_ptr<const Snapshot> snapshot_;
  ParsedSchemas parsed_;
  storage::SerialWork work_;
  Barrier refresh_{&Registry::RefreshRound};
  Barrier confirm_{&Registry::ConfirmRound};
  // The last refresh has failed, so readers do not wait for the next.
  bool is_cut_off_ = false;
  bool had_mirrored_records_ = false;
  std::list<Reacher> reachers_;
  Lifetime lifetime_;
};

}  // namespace weir::registry
