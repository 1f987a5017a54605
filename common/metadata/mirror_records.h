// SPDX-License-Identifier: Apache-2.0
// Mirrors to and from the records of the metadata log. Pure.
#pragma once

#include <string>

#include "common/metadata/mirror.h"
#include "proto/metadata/records.pb.h"

namespace weir::metadata {

v1::Record ToRecord(const Mirror& mirror);
v1::Record ToRemoveMirrorRecord(const std::string& name);
v1::Record ToRecord(const TopicId& id, const MirroredTopic& topic);
v1::Record ToRecord(const PartitionId& id, const MirroredPartition& partition);

Mirror FromRecord(const v1::MirroringRecord::Mirror& record);
MirroredTopic FromRecord(const v1::MirroringRecord::Topic& record);
MirroredPartition FromRecord(const v1::MirroringRecord::Partition& record);

bool IsWellFormed(const v1::MirroringRecord& record);

}  // namespace weir::metadata
