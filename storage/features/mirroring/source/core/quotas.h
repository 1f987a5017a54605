// SPDX-License-Identifier: Apache-2.0
// Which of a source's quotas a mirror copies. Nothing in a response is trusted. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include "common/base/error_code.h"
#include "common/mirroring/quota_plan.h"
#include "proto/admin/mirrors.pb.h"
#include "storage/kafka/schema/describe_client_quotas.h"

namespace weir::mirror {

struct SourceQuotas {
  // Without that, `copied` is empty although the source may have quotas.
  bool is_listed = true;
  Quotas copied = {};
  // By entity, why it or one of its values is not copied. The empty name stands for all.
  std::map<std::string, std::string> left_out = {};
  // Fingerprints of what the source has copied from this cluster.
  std::set<uint64_t> echoes = {};
  // An entity with an echo that this cluster has removed, and that no mirror removes at the source.
  std::optional<std::string> removed_here = {};
};

SourceQuotas UnlistedQuotas(std::string reason);
SourceQuotas QuotasIn(const kafka::DescribeClientQuotasResponse& response,
                      const admin::v1::MirrorSpec& spec);

// Leaves out the echoes that this cluster has changed or removed. The result's `echoes` are the
// ones to remember.
SourceQuotas WithoutStaleEchoes(SourceQuotas source, const metadata::Mirror& mirror,
                                const security::State& here);

// Without the echoes, which are this cluster's own and must not become the mirror's.
Quotas FollowedQuotas(const SourceQuotas& source, const metadata::Mirror& mirror);

}  // namespace weir::mirror
