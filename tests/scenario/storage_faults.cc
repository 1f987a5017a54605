// SPDX-License-Identifier: Apache-2.0
#include "tests/scenario/storage_faults.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/concat.h"
#include "common/metadata/topic_config.h"
#include "common/records/batch.h"
#include "controller/controller.h"
#include "storage/storage_node.h"
#include "tests/sim/process.h"

namespace weir::scenario {
namespace {

constexpr int kFilesMax = 3;
constexpr double kLostDirectoryShare = 0.1;
constexpr double kForeignBatchShare = 0.3;
// So many bytes around a corruption tell it from whatever is written there later.
constexpr size_t kMarginBytes = 64;

NodeId NodeNamed(const std::string& name) {
  return NodeId(std::stoi(name.substr(name.rfind('-') + 1)));
}

// The base offset of the first intact batch that begins at `position` or later, or else `end`.
Offset OffsetAfter(std::string_view segment, size_t position, Offset end) {
  for (; position + records::kHeaderBytes <= segment.size(); ++position) {
    if (segment[position + records::kStampedBytes] != records::kMagic) continue;
    records::BatchRun run(Bytes::FromString(std::string(segment.substr(position))));
    const auto batch = run.Next();
    // The checksum holds also if another corruption has struck the offset.
    if (batch && *batch && (*batch)->header.base_offset < end) return (*batch)->header.base_offset;
  }
  return end;
}

// A short or missing segment has none. The comparison of replicas finds what it lacks.
bool HasWrongBytes(const sim::Corruption& corruption) {
  return sim::IsSegment(corruption.path) && !corruption.after.empty() &&
         corruption.before.size() == corruption.after.size();
}

std::vector<records::BatchRun::Batch> IntactFrontOf(std::string segment) {
  std::vector<records::BatchRun::Batch> batches;
  records::BatchRun run(Bytes::FromString(std::move(segment)));
  for (auto batch = run.Next(); batch && *batch; batch = run.Next()) batches.push_back(**batch);
  return batches;
}

// It has the same offsets, leader epoch and size.
std::string LookalikeOf(const records::BatchRun::Batch& batch) {
  const records::BatchHeader& header = batch.header;
  return records::RestampedFront(batch.bytes.view(), header.attributes,
                                 {header.max_timestamp.ms + 1})
             .ToString() +
         batch.bytes.Slice(records::kHeaderBytes).ToString();
}

std::string SegmentsIn(sim::Process& process, const std::string& directory) {
  std::string segments;
  for (size_t number = 0; number < process.disk_count(); ++number) {
    const sim::SimDisk& disk = process.disk(number);
    for (const std::string& path : disk.Files()) {
      if (path.starts_with(directory) && sim::IsSegment(path)) segments += disk.Contents(path);
    }
  }
  return segments;
}

}  // namespace

void StorageFaults::Remember(const std::string& node) {
  sim::Process& process = cluster_.world().process(node);
  for (size_t disk = 0; disk < process.disk_count(); ++disk) {
    earlier_.insert_or_assign({node, disk}, process.disk(disk).Copy(sim::Layer::kStable));
  }
}

void StorageFaults::CorruptCrashed(const std::string& node, sim::Chance& chance) {
  Unhealed();
  const NodeId id = NodeNamed(node);
  const metadata::Node* known = image_.nodes.Find(id);
  if (known == nullptr) return;
  sim::Process& process = cluster_.world().process(node);
  const size_t disk = chance.Below(process.disk_count());
  if (chance.Happens(kForeignBatchShare)) MisdirectBatches(*known, disk, chance.Coin());
  sim::FileTree files = process.disk(disk).Copy();
  for (int64_t left = chance.Between(1, kFilesMax); left > 0; --left) {
    const auto corruption =
        sim::CorruptFile(chance, files, earlier_[{node, disk}], Targets(id, files.Files()));
    if (!corruption) return;
    Note(id, disk, *corruption, known->epoch);
    process.disk(disk).PutBack(files);
  }
  if (!chance.Happens(kLostDirectoryShare)) return;
  std::vector<std::string> paths = Targets(id, files.Files());
  std::erase_if(paths, [](const std::string& path) { return !sim::IsSegment(path); });
  if (paths.empty()) return;
  const std::string& segment = paths[chance.Below(paths.size())];
  const std::string directory = segment.substr(0, segment.rfind('/'));
  CHECK(files.Remove(directory));
  Note(id, disk, {.kind = sim::CorruptionKind::kMissingFile, .path = directory + "/"},
       known->epoch);
  process.disk(disk).PutBack(files);
}

void StorageFaults::MisdirectBatches(const metadata::Node& node, size_t number, bool is_behind) {
  sim::SimDisk& disk = cluster_.world().process(cluster_.NodeName(node.id.value())).disk(number);
  const sim::FileTree files = disk.Copy();
  std::map<std::string, std::string> last_segments;
  for (const std::string& path : Targets(node.id, files.Files())) {
    if (sim::IsSegment(path)) last_segments[path.substr(0, path.rfind('/'))] = path;
  }
  for (const auto& [directory, path] : last_segments) {
    const auto corruption = ForeignBatchIn(node.id, path, disk.Contents(path), is_behind);
    if (!corruption) continue;
    files.Find(path)->content.Write(0, corruption->after);
    Note(node.id, number, *corruption, node.epoch);
  }
  disk.PutBack(files);
}

// Only where the right batch is committed do other replicas have something to compare with.
std::optional<sim::Corruption> StorageFaults::ForeignBatchIn(NodeId node, const std::string& path,
                                                             std::string segment, bool is_behind) {
  const auto own = IntactFrontOf(segment);
  if (own.empty() || !segment.ends_with(own.back().bytes.view())) return std::nullopt;
  const records::BatchHeader last = own.back().header;
  if (!is_behind) segment.resize(segment.size() - last.size());
  const PartitionId id = PartitionsOf(node, path).front();
  for (const std::string& name : cluster_.node_names()) {
    const storage::StorageNode* other = cluster_.node(name);
    const partition::Partition* replica = other == nullptr ? nullptr : other->Find(id);
    if (replica == nullptr || !replica->leads()) continue;
    const std::string directory = path.substr(0, path.rfind('/') + 1);
    for (const auto& batch : IntactFrontOf(SegmentsIn(cluster_.world().process(name), directory))) {
      const records::BatchHeader& header = batch.header;
      if (header.base_offset == (is_behind ? last.end_offset() : last.base_offset) &&
          header.leader_epoch == last.leader_epoch &&
          header.end_offset() <= replica->high_watermark() && (is_behind || header == last)) {
        return sim::Corruption{sim::CorruptionKind::kMisdirectedWrite, path,
                               segment + batch.bytes.ToString(), segment + LookalikeOf(batch)};
      }
    }
  }
  return std::nullopt;
}

void StorageFaults::CorruptRunning(const std::string& node, sim::Chance& chance) {
  Unhealed();
  const NodeId id = NodeNamed(node);
  sim::Process& process = cluster_.world().process(node);
  const size_t number = chance.Below(process.disk_count());
  sim::SimDisk& disk = process.disk(number);
  const auto corruption = sim::CorruptOpenSegment(chance, disk, Targets(id, disk.Files()));
  if (corruption) Note(id, number, *corruption, kNoNodeEpoch);
}

bool StorageFaults::MayCorrupt(const PartitionId& id, NodeId node) const {
  const metadata::Partition& partition = *image_.partitions.Find(id);
  const metadata::ElectionConfig config = metadata::ElectionConfigOf(image_, id.topic);
  const auto corrupt = corrupt_.find(id);
  return metadata::EffectiveMinInsync(config, partition) >= 2 && !partition.is_moving() &&
         !config.unclean_leader_election &&
         (corrupt == corrupt_.end() || corrupt->second.node == node);
}

std::vector<PartitionId> StorageFaults::PartitionsOf(NodeId node, const std::string& path) const {
  std::vector<PartitionId> partitions;
  for (const auto& [id, partition] : image_.partitions) {
    if (partition.ReplicaOn(node) == nullptr) continue;
    if (!path.starts_with("partitions/") ||
        path.starts_with(Concat("partitions/", id.topic.ToString(), "-", id.index, "/"))) {
      partitions.push_back(id);
    }
  }
  return partitions;
}

std::vector<std::string> StorageFaults::Targets(NodeId node, std::vector<std::string> paths) const {
  // All files of a directory have the same answer.
  std::map<std::string, bool> is_target;
  std::erase_if(paths, [&](const std::string& path) {
    const auto [entry, is_new] = is_target.try_emplace(path.substr(0, path.rfind('/') + 1));
    if (is_new) {
      const std::vector<PartitionId> partitions = PartitionsOf(node, path);
      const auto may_corrupt = [&](const PartitionId& id) { return MayCorrupt(id, node); };
      entry->second = !partitions.empty() && std::ranges::all_of(partitions, may_corrupt);
    }
    return !entry->second || path == "identity";
  });
  return paths;
}

void StorageFaults::Note(NodeId node, size_t disk, const sim::Corruption& corruption,
                         NodeEpoch crashed_in) {
  tell_(Concat("node ", node, ", disk ", disk, ": ", corruption));
  for (const PartitionId& id : PartitionsOf(node, corruption.path)) {
    CorruptReplica& corrupt = corrupt_[id];
    corrupt.node = node;
    corrupt.crashed_in = std::max(corrupt.crashed_in, crashed_in);
    if (HasWrongBytes(corruption)) corrupt.segments.push_back({disk, corruption});
  }
}

bool StorageFaults::IsStillIn(const log::Log& log, NodeId node, const CorruptSegment& segment) {
  const sim::Corruption& corruption = segment.corruption;
  sim::SimDisk& disk = cluster_.world().process(cluster_.NodeName(node.value())).disk(segment.disk);
  if (std::ranges::count(disk.Files(), corruption.path) == 0) return false;
  const size_t from = corruption.from() - std::min(corruption.from(), kMarginBytes);
  const std::string bytes = corruption.after.substr(from, corruption.to() + kMarginBytes - from);
  const std::string now = disk.Contents(corruption.path);
  if (from > now.size() || now.compare(from, bytes.size(), bytes) != 0) return false;
  // Nobody needs to repair what lies below the log start offset.
  if (OffsetAfter(now, corruption.to(), log.end()) <= log.start()) return false;
  // The bytes may be right after all: a lost write can bring intact ones back, a bit can flip
  // twice, and a truncated batch can return in the leader epoch that its corruption had claimed.
  const std::string directory = corruption.path.substr(0, corruption.path.rfind('/') + 1);
  return std::ranges::none_of(cluster_.node_names(), [&](const std::string& name) {
    return NodeNamed(name) != node &&
           SegmentsIn(cluster_.world().process(name), directory).contains(bytes);
  });
}

std::string StorageFaults::WhyUnhealed(const PartitionId& id, const CorruptReplica& corrupt) {
  const metadata::Partition* partition = image_.partitions.Find(id);
  if (partition == nullptr) return "";
  if (image_.nodes.Find(corrupt.node)->epoch <= corrupt.crashed_in) return "it has not registered";
  if (partition->isr.size() < partition->replicas.size()) return "the ISR is not full";
  const log::Log* own = nullptr;
  Offset committed;
  for (const NodeId member : partition->isr) {
    const storage::StorageNode* node = cluster_.node(cluster_.NodeName(member.value()));
    const partition::Partition* replica = node == nullptr ? nullptr : node->Find(id);
    if (replica == nullptr || !replica->is_open()) return Concat("node ", member, " has no log");
    const log::Log& log = *replica->log();
    if (!log.damages().empty()) return Concat("node ", member, " has not repaired its log");
    if (!replica->is_sure()) return Concat("node ", member, " has not verified its log end");
    if (member == corrupt.node) own = &log;
    committed = std::max(committed, replica->high_watermark());
  }
  if (own == nullptr || own->durable() < committed) return "it lacks committed records";
  for (const CorruptSegment& segment : corrupt.segments) {
    if (IsStillIn(*own, corrupt.node, segment)) {
      return Concat("nobody has noticed the ", segment.corruption, " (the log has the offsets ",
                    own->start(), " to ", own->end(), ")");
    }
  }
  return "";
}

std::vector<std::string> StorageFaults::Unhealed() {
  controller::Controller* active = cluster_.active();
  if (active != nullptr && active->machine().committed().index > image_.index) {
    image_ = active->machine().committed();
  }
  std::vector<std::string> unhealed;
  std::erase_if(corrupt_, [&](const auto& entry) {
    const auto& [id, corrupt] = entry;
    const std::string why = WhyUnhealed(id, corrupt);
    if (why.empty()) return true;
    unhealed.push_back(
        Concat("partition ", id, " has not healed on node ", corrupt.node, ": ", why));
    return false;
  });
  return unhealed;
}

}  // namespace weir::scenario
