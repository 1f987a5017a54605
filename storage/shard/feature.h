// SPDX-License-Identifier: Apache-2.0
// How a feature joins a node (docs/ARCHITECTURE.md#features). Each shard creates one instance of
// each feature when its directories are open, and destroys it before its core. All calls are on the
// shard's strand. A feature overrides only what it needs.
#pragma once

#include <memory>
#include <type_traits>
#include <vector>

#include "common/access/grpc/rules/method_rules.h"
#include "common/host/network.h"
#include "common/host/task.h"
#include "common/metadata/image.h"
#include "common/telemetry/sheet.h"
#include "proto/node/health.pb.h"
#include "storage/shard/feature_ports.h"
#include "storage/shard/replica_observer.h"
#include "storage/shard/shard_core.h"

namespace weir::storage {

class Feature : public ReplicaObserver {
 public:
  // `shards` are the instances of this feature in all shards, which may not have started yet.
  virtual void Meet(const std::vector<Feature*>& shards) = 0;
  // It comes after Meet and before the first image.
  virtual void Start(FeaturePorts& /*ports*/) {}

  // The catalog and the ACLs have `after`, and the replicas are about to follow it.
  virtual void ImageReceived(const metadata::Image& /*before*/, const metadata::Image& /*after*/) {}
  // The replicas have been told of it too.
  virtual void ImageApplied(const metadata::Image& /*before*/, const metadata::Image& /*after*/) {}
  // It comes about once a second, just before ReportHealth.
  virtual void Tick() {}

  // These are asked for once, when all shards have started. A method without a rule is refused.
  virtual host::Methods ClientMethods() { return {}; }
  // Replaces some of the client port's methods that the node forwards to the controller, which
  // authorizes and audits them.
  virtual void WrapForwarded(host::Methods& /*methods*/) {}
  virtual host::Methods InternalMethods() { return {}; }
  virtual access::RuleTable AccessRules() const { return {}; }
  // Opens a listener of its own (listener_flag.h). Only the first shard's instance is asked, when
  // the node's listeners are open. An error ends the process.
  virtual Result<void> Listen() { return {}; }

  // Adds what is wrong in this shard. The controller turns it into findings.
  virtual void ReportHealth(node::v1::HealthReport& /*report*/) {}
  // Only the first shard's instance is asked, for the whole node. Another node has `patience` to
  // respond. An empty result has no series.
  virtual host::Task<telemetry::Reading> ReadMetrics(Duration /*patience*/) { co_return nullptr; }
  // Reads, from the whole cluster, what a restore of `image` needs besides metadata and records.
  // It is read before the records are cut, and an error fails the backup.
  virtual host::Task<Result<BackupPart>> BackUp(metadata::Image /*image*/) {
    co_return BackupPart();
  }
};

// The base of each feature, which lets it reach its instances in the other shards by their own
// type.
template <class Self>
class FeatureOf : public Feature {
 public:
  void Meet(const std::vector<Feature*>& shards) final {
    for (Feature* shard : shards) shards_.push_back(static_cast<Self*>(shard));
  }

 protected:
  explicit FeatureOf(const ShardCore& core) : core_(core) {}

  // Runs `read(instance)` on each shard's strand in turn.
  template <class Read, class T = std::invoke_result_t<Read, Self&>>
  host::Task<std::vector<T>> ReadShards(Read read) const {
    std::vector<T> results;
    for (size_t i = 0; i < shards_.size(); ++i) {
      host::Strand* there = &core_.shards[i]->host.strand;
      results.push_back(co_await ReadShard(&core_.host.strand, there, shards_[i], read));
    }
    co_return results;
  }

  const ShardCore& core_;
  // In the order of the shards, this one included.
  std::vector<Self*> shards_;
};

}  // namespace weir::storage
