// SPDX-License-Identifier: Apache-2.0
// Limits on the security metadata, which every controller and node keeps in memory.
#pragma once

#include <cstddef>

namespace weir::decide {

inline constexpr size_t kClusterUsersMax = 100'000;
inline constexpr size_t kClusterAclsMax = 200'000;
inline constexpr size_t kClusterRolesMax = 10'000;
inline constexpr size_t kClusterQuotasMax = 100'000;
inline constexpr size_t kClusterTokensMax = 20'000;

inline constexpr size_t kSaltBytesMax = 256;
inline constexpr size_t kRoleMembersMax = 2'000;
// ACLs or filters in one request.
inline constexpr size_t kNamedAclsMax = 1'000;
// ACLs that one request removes, as in Kafka.
inline constexpr size_t kDeletedAclsMax = 10'000;
// ACLs that one request reads. Filters without a resource read all, on the quorum's own thread.
inline constexpr size_t kScannedAclsMax = 5'000'000;

// Every user may create tokens, so one user must not be able to use up the cluster's limit.
inline constexpr size_t kTokensPerRequesterMax = 2'000;
// The record of one token, with its renewers and groups.
inline constexpr size_t kTokenBytesMax = 8 << 10;

}  // namespace weir::decide
