// SPDX-License-Identifier: Apache-2.0
// The compacted logs among a shard's replicas. The cleaner of a data folder has each that lies
// there while it stands still and its topic is compacted, and never one that is being closed.
#pragma once

#include <map>
#include <memory>

#include "common/base/ids.h"
#include "common/host/agreed_clock.h"
#include "common/host/strand.h"
#include "storage/broker/replicas/compacted_log.h"
#include "storage/broker/replicas/kept_replicas.h"
#include "storage/compaction/core/plan.h"

namespace weir::broker {

class CompactedLogs {
 public:
  // All outlive this.
  CompactedLogs(host::Strand& strand, const host::AgreedClock& clock, KeptReplicas& kept)
      : strand_(strand), clock_(clock), kept_(kept) {}
  ~CompactedLogs();
  CompactedLogs(const CompactedLogs&) = delete;
  CompactedLogs& operator=(const CompactedLogs&) = delete;

  // To be called now and then for each replica that is here: its log may be cleaned since, or not
  // any more, or otherwise.
  void Follow(const PartitionId& id);
  // Before the log is closed, or when its disk failed.
  void Release(const PartitionId& id);

  // It was cut below its high watermark: what compaction knew of it is over.
  void WasCut(const PartitionId& id);
  // Something of it is damaged, and will be mended with what another replica has, which may be
  // compacted less.
  void WasDamaged(const PartitionId& id);

 private:
  struct Entered {
    Directory* directory = nullptr;
    std::unique_ptr<CompactedLog> log;
    compaction::CompactionConfig as;
  };

  host::Strand& strand_;
  const host::AgreedClock& clock_;
  KeptReplicas& kept_;
  // With the cleaners of their directories.
  std::map<PartitionId, Entered> entered_;
};

}  // namespace weir::broker
