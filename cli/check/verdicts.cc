// SPDX-License-Identifier: Apache-2.0
#include "cli/check/verdicts.h"

#include <linux/magic.h>

#include <algorithm>
#include <array>

#include "cli/words/moment.h"
#include "cli/words/quantity.h"

namespace weir::cli {
namespace {

using enum Verdict::Status;

constexpr int64_t kMib = 1 << 20;
constexpr int64_t kGib = 1 << 30;
// The beginning of 2025: a clock before it was never set.
constexpr WallTime kLongAgo{1'735'689'600'000};

struct Rule {
  bool applies;
  Verdict::Status status;
  std::string advice;
};

// By the first rule that applies.
Verdict Judged(Verdict verdict, std::initializer_list<Rule> rules) {
  const Rule* rule = std::ranges::find(rules, true, &Rule::applies);
  if (rule == rules.end()) return verdict;
  verdict.status = rule->status;
  verdict.advice = rule->advice;
  return verdict;
}

Verdict OfOpenFiles(uint64_t limit, const Needs& needs) {
  const uint64_t ample = needs.is_storage ? 16384 : 4096;
  const std::string advice =
      "connections and logs share them; raise ulimit -Hn, or LimitNOFILE, to " +
      std::to_string(ample) + " or more";
  return Judged({"open_files", "", std::to_string(limit)},
                {{limit < 256, kFailed, advice}, {limit < ample, kWarning, advice}});
}

Verdict OfFileSize(std::optional<int64_t> limit) {
  return Judged({"file_size", "", limit ? FormatBytes(*limit) : "unlimited"},
                {{limit && *limit < 2 * kGib, kFailed,
                  "a file of a log may be larger; lift ulimit -f, or LimitFSIZE"}});
}

Verdict OfMemory(int64_t bytes, const Needs& needs) {
  const int64_t mib = bytes / kMib;
  const int64_t usable = needs.memory_mib > 0 ? needs.memory_mib : mib;
  return Judged({"memory", "", std::to_string(mib) + " MiB"},
                {{usable > mib, kFailed,
                  "memory_mib is " + std::to_string(usable) + ", more than there is; lower it"},
                 {usable < 128, kFailed, "give it 128 MiB at the very least"},
                 {needs.is_storage && usable < 1024, kWarning,
                  "producers will be held back early; give it 1024 MiB or more"}});
}

Verdict OfClock(const Machine& machine) {
  return Judged(
      {"clock", "", FormatMoment(machine.now)},
      {{machine.now < kLongAgo, kFailed, "it was never set; run chrony or systemd-timesyncd"},
       {!machine.is_clock_synchronized.has_value(), kWarning,
        "the kernel does not say whether it is synchronized; ask the host"},
       {machine.is_clock_synchronized == false, kWarning,
        "it is not synchronized, and retention goes by it; run chrony or systemd-timesyncd"}});
}

Verdict OfFileSystem(const Machine::Folder& folder) {
  struct Kind {
    int64_t magic;
    const char* name;
    const char* doubt = "";
  };
  constexpr char kVolatile[] = "all is lost when the machine restarts; use a disk";
  constexpr char kRemote[] =
      "syncs and locks may not hold there; use ext4 or XFS on a block device";
  const std::array<Kind, 9> kinds = {
      {{EXT4_SUPER_MAGIC, "ext4"},
       {XFS_SUPER_MAGIC, "XFS"},
       {BTRFS_SUPER_MAGIC, "Btrfs"},
       {TMPFS_MAGIC, "tmpfs", kVolatile},
       {RAMFS_MAGIC, "ramfs", kVolatile},
       {OVERLAYFS_SUPER_MAGIC, "overlay", "all is lost with the container; mount a volume"},
       {NFS_SUPER_MAGIC, "NFS", kRemote},
       {SMB2_SUPER_MAGIC, "SMB", kRemote},
       {FUSE_SUPER_MAGIC, "FUSE", kRemote}}};
  const auto* known = std::ranges::find(kinds, folder.file_system, &Kind::magic);
  const Kind kind =
      known != kinds.end()
          ? *known
          : Kind{0, "unknown", "make sure that it keeps what is synced, or use ext4 or XFS"};
  return Judged({"file_system", folder.path, kind.name},
                {{*kind.doubt != '\0', kWarning, kind.doubt}});
}

Verdict OfRoom(const Machine::Folder& folder, const Needs& needs) {
  const int64_t reserve =
      needs.min_free_mib >= 0 ? needs.min_free_mib * kMib : std::min(folder.total_bytes / 20, kGib);
  return Judged({"free_space", folder.path,
                 FormatBytes(folder.free_bytes) + " of " + FormatBytes(folder.total_bytes)},
                {{needs.is_storage && folder.free_bytes <= reserve, kFailed,
                  "producers are refused below " + FormatBytes(reserve) + "; make room"},
                 {folder.free_bytes < std::max(kGib, folder.total_bytes / 10), kWarning,
                  "little is left; make room"}});
}

void AddFolder(const Machine& machine, const Machine::Folder& folder, const Needs& needs,
               std::vector<Verdict>& all) {
  const bool is_writable = folder.failure.empty();
  const auto& first = *std::ranges::find(machine.folders, folder.device, &Machine::Folder::device);
  all.push_back(
      Judged({"folder", folder.path, is_writable ? "writable" : folder.failure},
             {{!is_writable, kFailed,
               "make it a folder that the service's user may write to, and check as that user"},
              {&first != &folder, kWarning,
               "it fills and fails together with " + first.path + "; give each a disk"}}));
  if (!is_writable) return;
  all.push_back(OfFileSystem(folder));
  all.push_back(OfRoom(folder, needs));
  all.push_back(Judged({"sync", folder.path, FormatDuration(folder.sync)},
                       {{folder.sync > std::chrono::milliseconds(10), kWarning,
                         "each durable write waits so long; use a faster disk"}}));
}

}  // namespace

std::vector<Verdict> Judge(const Machine& machine, const Needs& needs) {
  std::vector<Verdict> all = {OfOpenFiles(machine.open_files, needs),
                              OfFileSize(machine.file_bytes_max),
                              OfMemory(machine.memory_bytes, needs), OfClock(machine)};
  for (const Machine::Folder& folder : machine.folders) AddFolder(machine, folder, needs, all);
  for (const auto& [endpoint, failure] : machine.ports) {
    all.push_back(Judged(
        {"port", endpoint, failure.empty() ? "free" : failure},
        {{!failure.empty(), kFailed,
          "choose an address of this machine and a free port; ss -ltnp shows who listens"}}));
  }
  return all;
}

}  // namespace weir::cli
