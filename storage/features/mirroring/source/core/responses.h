// SPDX-License-Identifier: Apache-2.0
// What a source's responses say about its settings, groups and ACLs. Nothing in a response is
// trusted, and no result points into one. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <set>
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/security/state.h"
#include "storage/features/mirroring/source/core/settings.h"
#include "storage/kafka/schema/describe_acls.h"
#include "storage/kafka/schema/describe_configs.h"
#include "storage/kafka/schema/describe_share_group_offsets.h"
#include "storage/kafka/schema/offset_fetch.h"

namespace weir::mirror {

// From this version on, an OffsetFetch names many groups.
inline constexpr int kOffsetFetchBatchVersion = 8;

// A committed offset, or a share group's start offset.
struct SourceOffset {
  std::string topic;
  int32_t partition = 0;
  // Invariant: 0 or more, unless there is an error.
  Offset offset;
  std::string metadata = {};
  // UNSTABLE_OFFSET_COMMIT: an open transaction may change it.
  ErrorCode error = ErrorCode::kNone;
  // The unfinished records of a share group; -1 if the source does not tell.
  int64_t lag = -1;
  bool operator==(const SourceOffset&) const = default;
};
using SourceOffsets = std::vector<SourceOffset>;

inline constexpr size_t kRefusedAclsMax = 100;

struct SourceAcls {
  // Without one the source has no ACLs, and allows everything.
  bool has_authorizer = true;
  // Those for topics, groups and transactional ids. Ascending, and each once.
  std::vector<security::Acl> copied = {};
  // Those for the cluster and other resources, which grant rights over the source itself.
  int32_t other_count = 0;
  // Why some that would be copied are not: the first kRefusedAclsMax.
  std::vector<std::string> refused = {};
  // They would change the rights on a promoted topic.
  std::vector<security::Acl> withheld = {};
  // Both clusters have these, whatever the filters make of them. Ascending.
  std::vector<security::Acl> shared = {};
  // The roles that `copied` names. Nothing if the mirror cannot or must not copy roles.
  std::optional<std::map<std::string, security::Role>> roles = {};
  // Fingerprints of what the source has copied from this cluster.
  std::set<uint64_t> echoes = {};
};

// "the source responds to `what` with ERROR_NAME", and the source's own words.
Refusal SourceRefusal(ErrorCode code, std::string_view what,
                      std::optional<std::string_view> message = std::nullopt);

// Each result has exactly the names that were asked for.
std::map<std::string, Answer<SourceSettings>> SettingsIn(
    const kafka::DescribeConfigsResponse& response, const std::vector<std::string>& topics);
// Before kOffsetFetchBatchVersion, `groups` has one.
std::map<std::string, Answer<SourceOffsets>> OffsetsIn(const kafka::OffsetFetchResponse& response,
                                                       int version,
                                                       const std::vector<std::string>& groups);
std::map<std::string, Answer<SourceOffsets>> OffsetsIn(
    const kafka::DescribeShareGroupOffsetsResponse& response,
    const std::vector<std::string>& groups);

Answer<SourceAcls> AclsIn(const kafka::DescribeAclsResponse& response);

}  // namespace weir::mirror
