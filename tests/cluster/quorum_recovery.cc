// SPDX-License-Identifier: Apache-2.0
#include "tests/cluster/quorum_recovery.h"

#include <chrono>
#include <optional>
#include <utility>

#include "controller/recovery/recovery.h"

namespace weir::cluster {
namespace {

host::Task<std::string> Recover(host::Host host, quorum::QuorumLog& log) {
  const auto evidence = co_await recovery::GatherEvidence(host, log, {});
  if (!evidence) co_return evidence.error().message;
  const auto plan = recovery::PlanRecovery(*evidence, DirectoryId(host.random.NextUuid()));
  if (!plan) co_return plan.error().message;
  const auto done = co_await recovery::CarryOut(host, log, *plan);
  co_return done ? "" : done.error().message;
}

}  // namespace

std::string RecoverQuorumOn(Cluster& cluster, const std::string& controller) {
  std::optional<std::string> failure;
  // It may be a copy that was taken while its controller ran.
  cluster.quorum_disk(controller).is_open = false;
  {
    const host::Host host = cluster.world().process(controller).Restart();
    quorum::MemoryQuorumLog log(host.clock, host.strand, cluster.quorum_disk(controller));
    host::Spawn<std::string>(Recover(host, log),
                             [&](std::string why) { failure = std::move(why); });
    cluster.world().RunUntil([&] { return failure.has_value(); }, std::chrono::minutes(2));
    cluster.Kill(controller);
  }
  cluster.Restart(controller);
  return failure.value_or("the recovery does not end");
}

}  // namespace weir::cluster
