// SPDX-License-Identifier: Apache-2.0
// What CheckMirror has learned about a source, and the report that follows from it. Pure, so that
// it can run on a work thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/metadata/image.h"
#include "proto/admin/mirrors.pb.h"
#include "storage/features/mirroring/source/core/quotas.h"
#include "storage/features/mirroring/source/core/responses.h"
#include "storage/features/mirroring/source/core/settings.h"

namespace weir::mirror {

// The first batches of one partition.
struct TopicSample {
  int64_t bytes = 0;
  int64_t offsets = 0;
};

struct TopicSurvey {
  int32_t partition_count = 0;
  int32_t replication_factor = 0;
  bool has_epochs = true;
  // Of the partitions that told theirs.
  int64_t offset_count = 0;
  // Why one did not.
  std::optional<Refusal> offsets_error = {};
  Answer<SourceSettings> settings = {};
  // Of one replica, on the brokers' disks. Nothing unless it is known for each partition.
  std::optional<int64_t> stored_bytes = {};
  // Nothing if there was no time for it.
  std::optional<Answer<TopicSample>> sample = {};
};

struct ScramUser {
  std::string name;
  std::vector<security::ScramMechanism> mechanisms = {};
};

struct SourceSurvey {
  std::string cluster_id;
  int32_t broker_count = 0;
  // Those that would be copied.
  std::map<std::string, TopicSurvey> topics = {};
  // As LeavesOutAsInternal.
  std::vector<std::string> internal_topics = {};
  // The source has the topic of Confluent's schema registry.
  bool has_schemas_topic = false;
  int64_t sample_bytes_per_second = 0;
  // The selected groups with offsets in those topics, and those whose offsets were not read.
  int32_t group_count = 0;
  int32_t unread_group_count = 0;
  bool are_all_groups_listed = true;
  std::optional<Refusal> groups_error = {};
  // It is not read if the mirror would not copy it.
  Answer<SourceAcls> acls = {};
  Answer<std::vector<ScramUser>> scram_users = {};
  Answer<SourceQuotas> quotas = {};
  std::optional<Refusal> registry_error = {};
  // In this cluster.
  Answer<int64_t> free_bytes = 0;
  // Those of the source's roles that are in this cluster's --super_users.
  std::set<std::string> super_user_roles = {};
  // The principals that are super users here, by name or through a role.
  std::set<std::string> super_users = {};
};

// The principals that a copied DENY names, directly or as the source's members of a role.
std::set<std::string> DeniedPrincipals(const SourceAcls& source);

admin::v1::CheckMirrorResponse Assess(const admin::v1::MirrorSpec& spec,
                                      const metadata::Image& image, const SourceSurvey& survey);

}  // namespace weir::mirror
