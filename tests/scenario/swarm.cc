// SPDX-License-Identifier: Apache-2.0
#include "tests/scenario/swarm.h"
#include "controller/controller.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <span>
#include <sstream>
#include <tuple>

namespace weir::scenario {
namespace {

using sim::Fault;
using sim::FaultKind;

// A disk that failed may be noticed only by who reads it again, when it starts anew.
constexpr Duration kExcuse = std::chrono::seconds(10);

// A disk of several that failed is given up until its node starts again, which somebody sees to.
constexpr Duration kNoticed = std::chrono::seconds(1);

constexpr FaultKind kLinkKinds[] = {
    FaultKind::kCut,      FaultKind::kCutOneWay, FaultKind::kStall,      FaultKind::kStallOneWay,
    FaultKind::kSlowLink, FaultKind::kLossyLink, FaultKind::kDuplicates, FaultKind::kRing,
    FaultKind::kSplit,    FaultKind::kSever,
};
constexpr FaultKind kProcessKinds[] = {
    FaultKind::kKill,       FaultKind::kPowerLoss, FaultKind::kPause,   FaultKind::kDiskStall,
    FaultKind::kSlowDisk,   FaultKind::kDiskFull,  FaultKind::kDrift,   FaultKind::kClockJump,
    FaultKind::kDiskErrors, FaultKind::kWipe,      FaultKind::kBitFlip, FaultKind::kSyncErrors,
    FaultKind::kReadErrors, FaultKind::kOlderCopy,
};
constexpr FaultKind kCorruptionKinds[] = {FaultKind::kCorruptCrash, FaultKind::kCorruptSegment};
constexpr FaultKind kBucketKinds[] = {
    FaultKind::kBucketDown,
    FaultKind::kBucketReadOnly,
    FaultKind::kBucketForbidden,
    FaultKind::kBucketSlow,
    FaultKind::kBucketThrottles,
    FaultKind::kBucketTimeouts,
    FaultKind::kBucketShortResponses,
    FaultKind::kBucketLateWrites,
    FaultKind::kBucketPartialListings,
};

// Long enough for a write to land after a failover and a sweep.
constexpr Duration kLateWriteMax = std::chrono::seconds(5);

// The scrubber reads a batch once it is below the recovery point, which takes about a minute.
constexpr Duration kRepairTimeMax = std::chrono::seconds(150);
constexpr Duration kRepairPoll = std::chrono::milliseconds(250);

std::vector<FaultKind> Allowed(const Settings& settings, std::span<const FaultKind> kinds) {
  auto list = [&](const std::string& key) {
    std::vector<std::string> names;
    auto found = settings.find(key);
    if (found == settings.end()) return names;
    std::istringstream in(found->second);
    for (std::string name; std::getline(in, name, ',');) names.push_back(name);
    return names;
  };
  std::vector<std::string> only = list("kinds");
  std::vector<std::string> without = list("without");
  std::vector<FaultKind> allowed;
  for (FaultKind kind : kinds) {
    std::string name(NameOf(kind));
    bool is_named = only.empty() || std::ranges::count(only, name) > 0 ||
                    (IsBucketFault(kind) && std::ranges::count(only, "bucket") > 0);
    if (is_named && std::ranges::count(without, name) == 0) allowed.push_back(kind);
  }
  return allowed;
}

void SetTimes(Duration time, const Settings& settings, sim::FaultBudget& budget) {
  budget.time = time;
  if (auto gap = settings.find("gap"); gap != settings.end()) {
    budget.gap_max = ParseDuration(gap->second);
    budget.gap_min = std::min(budget.gap_min, budget.gap_max);
  }
  if (auto length = settings.find("length"); length != settings.end()) {
    budget.length_max = ParseDuration(length->second);
  }
}

void AddProcessFaults(sim::Chance& chance, Duration time, const Settings& settings,
                      const std::vector<std::string>& names, std::vector<Fault>& faults) {
  sim::FaultBudget budget;
  budget.processes = names;
  budget.kinds = Allowed(settings, kProcessKinds);
  if (settings.contains("kinds") && names[0].starts_with("node-")) {
    std::ranges::copy(Allowed(settings, kCorruptionKinds), std::back_inserter(budget.kinds));
  }
  int drawn = static_cast<int>(chance.Between(1, static_cast<int64_t>(names.size())));
  budget.down_max = static_cast<size_t>(NumberOr(settings, "down", drawn));
  SetTimes(time, settings, budget);
  for (Fault& fault : DrawFaults(chance, budget)) faults.push_back(std::move(fault));
}

// In each outage, the nodes crash in its first quarter and return before its last eighth. If they
// are far enough apart, the ISR shrinks to the last one, and the first to return waits for the
// others.
std::vector<Fault> DrawOutages(sim::Chance& chance, Duration time, int count,
                               const std::vector<std::string>& nodes) {
  const int64_t quarter_ms = time / std::chrono::milliseconds(1) / count / 4;
  std::vector<Fault> faults;
  for (int outage = 0; outage < count; ++outage) {
    const int64_t crashes_ms = chance.Coin() ? quarter_ms : chance.Between(0, 5);
    const int64_t returns_ms = chance.Coin() ? quarter_ms * 5 / 2 : quarter_ms / 2;
    const auto at = [&](int64_t quarter, int64_t spread_ms) {
      return std::chrono::milliseconds((4 * outage + quarter) * quarter_ms +
                                       chance.Between(0, spread_ms));
    };
    for (const std::string& node : nodes) {
      faults.push_back({.kind = chance.Happens(0.8) ? FaultKind::kCorruptCrash : FaultKind::kKill,
                        .begin = at(0, crashes_ms),
                        .end = at(1, returns_ms) + std::chrono::milliseconds(10),
                        .who = {node},
                        .amount = chance.Between(1, sim::kFaultSeedMax)});
    }
  }
  std::ranges::sort(faults, {}, [](const Fault& each) { return std::tie(each.begin, each.who); });
  return faults;
}

// Whose links among each other the faults may strike.
std::vector<std::string> Linked(const Settings& settings, const cluster::Cluster& cluster) {
  auto links = settings.find("links");
  std::string who = links == settings.end() ? "all" : links->second;
  CHECK(who == "all" || who == "nodes" || who == "controllers" || who == "servers")
      << "links are of nodes, controllers, or servers, which are both, not of " << who;
  std::vector<std::string> names;
  if (who != "controllers") names = cluster.node_names();
  if (who != "nodes") {
    for (const std::string& name : cluster.controller_names()) names.push_back(name);
  }
  if (who == "all") names.push_back("client");
  return names;
}

// About half of them strike all nodes at once.
std::vector<Fault> DrawBucketFaults(sim::Chance& chance, Duration time, const Settings& settings,
                                    std::vector<std::string> nodes) {
  sim::FaultBudget budget;
  budget.processes = std::move(nodes);
  budget.processes.resize(2 * budget.processes.size(), std::string(sim::kWholeBucket));
  budget.kinds = Allowed(settings, kBucketKinds);
  budget.cuts_max = 3;
  SetTimes(time, settings, budget);
  return DrawFaults(chance, budget);
}

sim::BucketFaults BucketFaultsOf(const Fault& fault) {
  using State = sim::BucketFaults::State;
  const double share = static_cast<double>(fault.amount) / 1000;
  switch (fault.kind) {
    case FaultKind::kBucketDown:
      return {.state = State::kDown};
    case FaultKind::kBucketReadOnly:
      return {.state = State::kReadOnly};
    case FaultKind::kBucketForbidden:
      return {.state = State::kForbidden};
    case FaultKind::kBucketSlow:
      return {.latency_max = std::chrono::milliseconds(fault.amount)};
    case FaultKind::kBucketThrottles:
      return {.throttled = share};
    case FaultKind::kBucketTimeouts:
      return {.timed_out = share};
    case FaultKind::kBucketShortResponses:
      return {.cut_short = share};
    case FaultKind::kBucketLateWrites:
      return {.late_max = kLateWriteMax, .lands_late = share};
    default:
      return {.unlisted = share};
  }
}

bool IsOfDisk(FaultKind kind) {
  return kind == FaultKind::kDiskErrors || kind == FaultKind::kReadErrors ||
         kind == FaultKind::kSyncErrors || kind == FaultKind::kDiskFull;
}

}  // namespace

std::vector<Fault> DrawSwarm(uint64_t seed, Duration time, const Settings& settings,
                             const cluster::Cluster& cluster, bool has_bucket) {
  sim::Chance chance(seed ^ 0x5eed0ffa1175);
  if (const int outages = NumberOr(settings, "outages", 0)) {
    return DrawOutages(chance, time, outages, cluster.node_names());
  }
  std::vector<Fault> faults;
  auto over = settings.find("over");
  CHECK(over == settings.end() || over->second == "controllers" || over->second == "nodes" ||
        over->second == "none")
      << "faults are over nodes, controllers, or none, beside those of links, not over "
      << over->second;
  if (over == settings.end() || over->second == "controllers") {
    AddProcessFaults(chance, time, settings, cluster.controller_names(), faults);
  }
  if (over == settings.end() || over->second == "nodes") {
    AddProcessFaults(chance, time, settings, cluster.node_names(), faults);
  }
  sim::FaultBudget links;
  links.processes = Linked(settings, cluster);
  links.cuts_max = static_cast<size_t>(chance.Between(1, 4));
  SetTimes(time, settings, links);
  links.kinds = Allowed(settings, kLinkKinds);
  for (Fault& fault : DrawFaults(chance, links)) faults.push_back(std::move(fault));
  if (has_bucket) {
    std::ranges::move(DrawBucketFaults(chance, time, settings, cluster.node_names()),
                      std::back_inserter(faults));
  }
  std::ranges::sort(faults, [](const Fault& a, const Fault& b) {
    return std::tie(a.begin, a.who, a.end) < std::tie(b.begin, b.who, b.end);
  });
  return faults;
}

Swarm::Swarm(cluster::Cluster& cluster, checker::Everything& everything, sim::SimBucket* bucket)
    : cluster_(cluster),
      bucket_(bucket),
      lost_disks_(cluster, everything),
      storage_faults_(cluster, [](const std::string& line) { LOG(WARNING) << "FAULT: " << line; }) {
}

void Swarm::Begin(const std::vector<Fault>& faults) {
  for (const Fault& fault : faults) {
    if (fault.kind == FaultKind::kCorruptCrash) RememberBefore(fault);
  }
  cluster_.Supervise([this](const std::string& name) { return IsExcused(name); });
  ScheduleFaults(
      cluster_.world(), faults, [this](sim::Process& process) { cluster_.Restart(process.name()); },
      [this](const Fault& fault, bool begins) { Hear(fault, begins); },
      [this](sim::Process& process) {
        if (!lost_disks_.MayLose(process.name())) return;
        lost_disks_.Lose(process.name());
        lost_disks_.Replace(process.name());
      });
}

void Swarm::Hear(const Fault& fault, bool begins) {
  if (IsBucketFault(fault.kind)) return HearOfBucket(fault, begins);
  if (std::ranges::count(kCorruptionKinds, fault.kind) > 0) return HearOfCorruption(fault, begins);
  if (std::ranges::count(fault.who, "client") > 0) client_faults_ += begins ? 1 : -1;
  const std::string& name = fault.who[0];
  if (IsOfDisk(fault.kind)) {
    bad_disks_[name] = begins ? Instant::Never() : cluster_.world().now() + kExcuse;
  }
  if (name.starts_with("controller-")) return HearOfQuorumDisk(fault, begins);
  if (!begins && IsOfDisk(fault.kind)) StartAgainLater(cluster_.world().process(name));
  if (fault.kind == FaultKind::kOlderCopy) begins ? TakeCopy(name) : PutCopyBack(name);
}

void Swarm::HearOfBucket(const Fault& fault, bool begins) {
  CHECK(bucket_ != nullptr) << "the cluster has no bucket: " << fault;
  const auto faults = begins ? std::optional(BucketFaultsOf(fault)) : std::nullopt;
  if (fault.who[0] != sim::kWholeBucket) return bucket_->SetFaultsOf(fault.who[0], faults);
  bucket_->faults() = faults.value_or(sim::BucketFaults());
}

// From 2 ms to 2 s earlier, so that a lost write may be the very last one, or many.
void Swarm::RememberBefore(const Fault& crash) {
  const Duration lead = std::chrono::milliseconds(2 << (crash.amount % 11));
  cluster_.world().After(std::max(crash.begin - lead, Duration(0)),
                         [this, name = crash.who[0]] { storage_faults_.Remember(name); });
}

// A crashed node is corrupted as it returns. Of several, the first to return is then the victim,
// which is the one that might lead without the others.
void Swarm::HearOfCorruption(const Fault& fault, bool begins) {
  const std::string& name = fault.who[0];
  sim::Chance chance(static_cast<uint64_t>(fault.amount));
  if (fault.kind == FaultKind::kCorruptSegment) {
    if (begins) storage_faults_.CorruptRunning(name, chance);
    return;
  }
  sim::Process& process = cluster_.world().process(name);
  if (process.alive()) chance.Coin() ? process.PowerLoss() : process.Kill();
  if (begins) return;
  storage_faults_.CorruptCrashed(name, chance);
  cluster_.Restart(name);
}

std::vector<std::string> Swarm::AwaitRepairs() {
  const Instant deadline = cluster_.world().now() + kRepairTimeMax;
  while (!storage_faults_.Unhealed().empty() && cluster_.world().now() < deadline) {
    cluster_.world().RunFor(kRepairPoll);
  }
  return storage_faults_.Unhealed();
}

// From here on it has another mark.
void Swarm::TakeCopy(const std::string& name) {
  sim::Process& process = cluster_.world().process(name);
  copies_.insert_or_assign(name, process.disk().Copy());
  if (process.alive()) process.Kill();
  cluster_.Restart(name);
}

void Swarm::PutCopyBack(const std::string& name) {
  auto copy = copies_.extract(name);
  if (copy.empty() || !lost_disks_.MayLose(name)) return;
  sim::Process& process = cluster_.world().process(name);
  if (process.alive()) process.Kill();
  lost_disks_.Lose(name);
  lost_disks_.PutBack(name, copy.mapped());
  cluster_.Restart(name);
}

void Swarm::StartAgainLater(sim::Process& process) {
  if (process.disk_count() < 2) return;
  cluster_.world().After(kNoticed, [this, &process, life = process.lives()] {
    if (!process.alive() || process.lives() != life) return;
    process.Kill();
    cluster_.Restart(process.name());
  });
}

void Swarm::HearOfQuorumDisk(const Fault& fault, bool begins) {
  const std::string& name = fault.who[0];
  quorum::MemoryQuorumDisk& disk = cluster_.quorum_disk(name);
  switch (fault.kind) {
    case FaultKind::kSlowDisk:
      disk.latency = std::chrono::milliseconds(begins ? fault.amount : 1);
      return;
    case FaultKind::kDiskFull:
      disk.write_error.reset();
      if (begins) disk.write_error = Error{Error::Kind::kFull, "no space left on device"};
      return;
    case FaultKind::kReadErrors:
      disk.read_error.reset();
      if (begins) disk.read_error = Error{Error::Kind::kIo, "input/output error"};
      return;
    case FaultKind::kDiskErrors:
    case FaultKind::kSyncErrors:
      disk.write_error.reset();
      if (begins) disk.write_error = Error{Error::Kind::kIo, "input/output error"};
      // What could not be synced may be there all the same.
      disk.keeps_failed_writes = begins && fault.kind == FaultKind::kSyncErrors;
      return;
    case FaultKind::kBitFlip:
      return begins ? FlipBit(name) : ReplaceFlipped(name);
    default:
      return;
  }
}

// It starts again, and must refuse to.
void Swarm::FlipBit(const std::string& name) {
  if (!lost_disks_.MayLose(name)) return;
  lost_disks_.Lose(name);
  flipped_.insert(name);
  bad_disks_[name] = Instant::Never();
  cluster_.quorum_disk(name).damage =
      Error{Error::Kind::kCorrupt, "an entry is not what was written"};
  sim::Process& process = cluster_.world().process(name);
  if (process.alive()) process.Kill();
  cluster_.Restart(name);
}

void Swarm::ReplaceFlipped(const std::string& name) {
  if (flipped_.erase(name) == 0) return;
  controller::Controller* running = cluster_.controller(name);
  if (running != nullptr && running->quorum() != nullptr) {
    wrong_.push_back(name + " takes part, and its log is not what was written");
  }
  sim::Process& process = cluster_.world().process(name);
  if (process.alive()) process.Kill();
  lost_disks_.Replace(name);
  cluster_.Restart(name);
  bad_disks_[name] = cluster_.world().now() + kExcuse;
}

bool Swarm::IsExcused(const std::string& name) const {
  auto bad = bad_disks_.find(name);
  return bad != bad_disks_.end() && cluster_.world().now() <= bad->second;
}

}  // namespace weir::scenario
