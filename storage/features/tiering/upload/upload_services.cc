// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/upload_services.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace weir::tier {

UploadServices::UploadServices(UploadEnvironment environment)
    : env(std::move(environment)),
      memory(env.host,
             std::max(env.config.upload_bytes / static_cast<int64_t>(env.shard_count),
                      UploadBudget::kGrantsMax),
             &env.status.upload_memory_bytes),
      slots(env.host, UploadBudget::kGrantsMax),
      committer(env.host, env.self, env.call_controller),
      scope(env.host) {}

partition::Partition* UploadServices::Leader(const PartitionId& id, LeaderEpoch epoch) const {
  partition::Partition* partition = env.find(id);
  const bool leads = partition != nullptr && partition->leading() == epoch;
  return leads && partition->settled_log() != nullptr ? partition : nullptr;
}

std::string UploadServices::NameOf(const PartitionId& id) const {
  const metadata::Topic* topic = env.image().topics.Find(id.topic);
  return (topic != nullptr ? topic->name : id.topic.ToString()) + "-" +
         std::to_string(id.index.value());
}

void UploadServices::Failed(const PartitionId& id, Backoff<Error>& backoff, Error error) {
  // Messages differ in their keys, so only the kind tells a new cause from a repeated one.
  if (logged_.Add(std::to_string(std::to_underlying(error.kind)), Now())) {
    LOG(WARNING) << "tiering " << NameOf(id) << " failed and will be retried; its records stay on "
                 << "disk until then: " << error;
  }
  backoff.Fail(std::move(error), Now(), kRetryDelayMin, env.config.retry_delay_max);
}

void UploadServices::BucketAnswered(const Result<void>& outcome) {
  if (outcome) {
    if (bucket_.error()) memory.PauseUntil(Now());
    return bucket_.Clear();
  }
  bucket_.Fail(outcome.error(), Now(), kRetryDelayMin, env.config.retry_delay_max);
  memory.PauseUntil(bucket_.retry_at());
}

}  // namespace weir::tier
