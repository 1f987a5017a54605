// SPDX-License-Identifier: Apache-2.0
// The state of tiered storage as the commands print it. Programs get plain numbers, and people get
// units.
#pragma once

#include "cli/command/cluster.h"
#include "proto/admin/tiering.pb.h"

namespace weir::cli {

Json TopicTieringJson(const admin::v1::TopicTiering& tiering);
// For people.
void PrintTopicTiering(const Common& common, const admin::v1::TopicTiering& tiering);

void PrintBucket(const Common& common, const admin::v1::Bucket& bucket);
void PrintScrub(const Common& common, const admin::v1::Bucket& bucket);

}  // namespace weir::cli
