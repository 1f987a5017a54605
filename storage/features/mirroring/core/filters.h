// SPDX-License-Identifier: Apache-2.0
// Which topics and groups a mirror copies. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/mirroring/settings.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

using Filters = google::protobuf::RepeatedPtrField<std::string>;

bool MatchesAny(const Filters& filters, std::string_view name);

// The brokers' own topics are never copied. Those that registries, MirrorMaker and vendors keep for
// one cluster are copied only if a filter names them in full.
bool CopiesTopic(const admin::v1::MirrorSpec& spec, std::string_view topic);
// The filters match one of the latter, and do not name it.
bool LeavesOutAsInternal(const admin::v1::MirrorSpec& spec, std::string_view topic);
bool CopiesGroup(const admin::v1::MirrorSpec& spec, std::string_view group);
bool CopiesSetting(const admin::v1::MirrorSpec& spec, std::string_view topic, std::string_view key);

// The copy has no retention settings of its own.
bool FollowsRetention(const admin::v1::MirrorSpec& spec, std::string_view topic);
bool SkipsExpired(const admin::v1::MirrorSpec& spec, std::string_view topic);

}  // namespace weir::mirror
