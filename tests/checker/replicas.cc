// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/replicas.h"

#include <algorithm>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include "common/records/batch.h"
#include "common/records/contents.h"
#include "common/records/marker.h"
#include "common/records/record_reader.h"
#include "controller/controller.h"
#include "storage/storage_node.h"

namespace weir::checker {
namespace {

constexpr size_t kReadBytes = 1 << 20;

// Of a log, what must be the same on all of its replicas.
class Kept {
 public:
  explicit Kept(bool is_compacted) : is_compacted_(is_compacted) {}

  void Add(const records::BatchRun::Batch& batch) {
    if (!is_compacted_) {
      bytes_.append(batch.bytes.view());
      return;
    }
    if (batch.header.is_control()) return End(batch);
    Latest& into = batch.header.is_transactional() ? open_[batch.header.producer_id] : last_;
    const auto contents = records::Contents::Of(batch.header, batch.bytes).value();
    records::RecordReader reader = contents.Records();
    for (auto record = reader.Next(); record && *record; record = reader.Next()) {
      into[std::string((*record)->key.value_or(""))] = {(*record)->offset, Value((*record)->value)};
    }
  }
  bool operator==(const Kept& other) const {
    return bytes_ == other.bytes_ && Live() == other.Live();
  }

 private:
  using Value = std::optional<std::string>;
  // By key.
  using Latest = std::map<std::string, std::pair<Offset, Value>>;

  void End(const records::BatchRun::Batch& batch) {
    const auto marker = MarkerIn(batch.header, batch.bytes.view().substr(records::kHeaderBytes));
    const Latest ended = std::exchange(open_[batch.header.producer_id], {});
    if (!marker || !marker->commits) return;
    for (const auto& [key, record] : ended) last_[key] = std::max(last_[key], record);
  }

  // One replica may have forgotten by now that there was a key that is deleted.
  Latest Live() const {
    Latest live = last_;
    std::erase_if(live, [](const auto& each) { return !each.second.second; });
    return live;
  }

  bool is_compacted_;
  std::string bytes_;
  Latest last_;
  std::map<ProducerId, Latest> open_;
};

// Of one replica's batches in [from, to).
std::optional<Kept> ReadAll(cluster::Cluster& cluster, partition::Partition& partition, Offset from,
                            Offset to) {
  Kept all(partition.state().log.compacted);
  int patience = 20;
  while (from < to) {
    std::optional<Result<Bytes>> read;
    partition.feeds().Read(from, kReadBytes, [&](Result<Bytes> bytes) { read = std::move(bytes); });
    cluster.world().RunUntil([&] { return read.has_value(); }, std::chrono::seconds(10));
    if (!read || !*read || (*read)->empty()) {
      // Files are put in the place of others while they are read.
      if (from < partition.log()->start() || --patience == 0) return std::nullopt;
      cluster.world().RunFor(std::chrono::milliseconds(10));
      continue;
    }
    records::BatchRun run(**read);
    for (auto batch = run.Next(); batch && *batch; batch = run.Next()) {
      const records::BatchHeader& header = (*batch)->header;
      if (header.base_offset >= to) return all;
      all.Add(**batch);
      from = header.base_offset + header.last_offset_delta + 1;
    }
  }
  return all;
}

using Replicas = std::map<std::string, partition::Partition*>;

Offset StartOf(const Replicas& replicas) {
  Offset start(0);
  for (const auto& [name, replica] : replicas) start = std::max(start, replica->log()->start());
  return start;
}

std::vector<std::string> Compare(cluster::Cluster& cluster, const PartitionId& id,
                                 const Replicas& replicas) {
  Offset to = Offset::Max();
  for (const auto& [name, replica] : replicas) to = std::min(to, replica->high_watermark());
  std::vector<std::string> wrong;
  // What is old goes while it is read.
  for (std::optional<Offset> from; from != StartOf(replicas);) {
    from = StartOf(replicas);
    wrong.clear();
    std::optional<Kept> first;
    for (const auto& [name, replica] : replicas) {
      auto all = ReadAll(cluster, *replica, *from, to);
      if (!first) first = all;
      if (all && *all == *first) continue;
      std::ostringstream words;
      words << name << ": partition " << id << " differs from its other replicas in [" << *from
            << ", " << to << ")";
      wrong.push_back(words.str());
    }
  }
  return wrong;
}

}  // namespace

std::vector<std::string> CompareReplicas(cluster::Cluster& cluster) {
  std::vector<std::string> wrong;
  controller::Controller* active = cluster.active();
  if (!active) return {"no controller is active"};
  metadata::Image image = active->machine().committed();
  for (const auto& [id, record] : image.partitions) {
    Replicas replicas;
    for (const auto& replica : record.replicas) {
      std::string name = "node-" + std::to_string(replica.node.value());
      storage::StorageNode* node = cluster.node(name);
      partition::Partition* held = node ? node->Find(id) : nullptr;
      if (held && held->log()) {
        replicas[name] = held;
      } else {
        wrong.push_back(name + " holds no replica that the image gives it");
      }
    }
    for (std::string& words : Compare(cluster, id, replicas)) wrong.push_back(std::move(words));
  }
  return wrong;
}

}  // namespace weir::checker
