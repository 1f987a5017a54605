// SPDX-License-Identifier: Apache-2.0
// What a restore writes into the new cluster, given a backup (docs/operations/restore.md). Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/metadata/route.h"
#include "proto/metadata/records.pb.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// The records of one RestoreMetadata request.
using MetadataBatch = std::vector<metadata::v1::Record>;

// Refuses unless the new cluster has only internal topics, those of an interrupted restore, and its
// audit topic, which deployments create at once. It keeps that one, so the topic of the same name
// is removed from `backup`.
Answer<void> FitIntoCluster(Backup& backup, const metadata::Image& cluster,
                            const std::string& audit_topic);

// Notes in each remote log which of the bucket's objects are later than `backup`.
void AbandonLaterHistory(Backup& backup, int32_t restore_count);

// The defaults that decided which of the topic's records are deleted, where `cluster` will have
// others. The topic gets them as its own settings. A restore of the whole cluster also brings back
// the defaults that were set.
std::map<std::string, std::string> KeptDefaults(const Backup& backup, const TopicId& topic,
                                                const metadata::Image& cluster,
                                                bool is_whole_cluster);

// The remote log with which the partition comes back. Null: it comes back empty, at offset 0.
const metadata::RemoteLog* RestoredLog(const Backup& backup, const PartitionId& id);
bool IsRestoredFromBucket(const Backup& backup, const TopicId& topic);
// That of its tail and the abort markers that follow it, if it has one.
Offset RestoredEnd(const Backup& backup, const PartitionId& id);
// The nearest offset between the start and the end of the restored partition.
Offset WithinRestored(const Backup& backup, const PartitionId& id, Offset offset);
int64_t RestoredOffsetCount(const Backup& backup, const TopicId& topic);

// It becomes a new route that starts where the old one had got to.
metadata::Route RestoredRoute(const Backup& backup, const metadata::Route& old,
                              const metadata::Image& cluster);
// Whether it comes back without the producer ids under which its targets know what they have.
bool MayRepeatCopies(const Backup& backup, const metadata::Route& route,
                     const metadata::Image& cluster);

// In the order in which they must be applied: users and ACLs come before the topics that they
// protect, and in other batches. `cluster` is the new cluster's image.
std::vector<MetadataBatch> MetadataBatches(const Backup& backup, const metadata::Image& cluster);

// The same for one topic, which comes back as `copy`. No mirror follows that.
std::vector<MetadataBatch> TopicBatches(const Backup& backup, const TopicId& saved,
                                        const metadata::Topic& copy,
                                        const metadata::Image& cluster);

// No offset is beyond the end of its restored partition, where a consumer would miss new records.
std::vector<node::v1::GroupOffsets> RestoredOffsets(const Backup& backup);

// Entries with states alone. A share group has none in a partition that ends below its frontier, or
// where its offset has been changed. It then starts over at its offset.
std::vector<node::v1::GroupOffsets> RestoredQueueStates(const Backup& backup);

}  // namespace weir::tier
