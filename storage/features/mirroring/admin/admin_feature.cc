// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/admin/admin_feature.h"

#include <string_view>
#include <utility>

#include "common/access/grpc/rules/rule_kinds.h"
#include "common/api/selection.h"
#include "common/edge/serve.h"
#include "proto/node/mirror_comparison.pb.h"
#include "storage/features/mirroring/account/account_for_mirror.h"
#include "storage/features/mirroring/admin/methods.h"
#include "storage/features/mirroring/check/check_mirror.h"
#include "storage/features/mirroring/compare/leader_service.h"
#include "storage/features/mirroring/compare/methods.h"

namespace weir::mirror {
namespace {

// Whoever names a source makes nodes connect to it, and takes over its ACLs.
constexpr std::pair<std::string_view, access::MethodRule> kAdminRules[] = {
    {v1::Mirrors::kGetMirror, access::kDescribeCluster},
    {v1::Mirrors::kListMirrors, access::kDescribeCluster},
    {v1::Mirrors::kCreateMirror, access::kAlterCluster},
    {v1::Mirrors::kUpdateMirror, access::kAlterCluster},
    {v1::Mirrors::kPauseMirror, access::kAlterCluster},
    {v1::Mirrors::kResumeMirror, access::kAlterCluster},
    {v1::Mirrors::kPromoteMirror, access::kAlterCluster},
    {v1::Mirrors::kFailOverMirror, access::kAlterCluster},
    {v1::Mirrors::kDeleteMirror, access::kAlterCluster},
    {v1::Mirrors::kCheckMirror, access::kAlterCluster},
    {v1::Mirrors::kVerifyMirror, access::kAlterCluster},
    {v1::Mirrors::kAccountForMirror, access::kAlterCluster},
    {v1::Mirrors::kFailBackMirror, access::kAlterCluster},
    {node::v1::MirrorComparison::kReadLogBounds, access::kNodes},
    {node::v1::MirrorComparison::kReadLogSlice, access::kNodes},
    {node::v1::MirrorComparison::kFindEpochEnd, access::kNodes},
};

}  // namespace

host::Methods AdminFeature::ClientMethods() {
  const MirrorDirectory mirrors(core_);
  return api::WithSelection({edge::Serve(v1::Mirrors::kGetMirror, mirrors, GetMirror),
                             edge::Serve(v1::Mirrors::kListMirrors, mirrors, ListMirrors),
                             edge::Serve(v1::Mirrors::kCreateMirror, mirrors, CreateMirror),
                             edge::Serve(v1::Mirrors::kUpdateMirror, mirrors, UpdateMirror),
                             edge::Serve(v1::Mirrors::kPauseMirror, mirrors, PauseMirror),
                             edge::Serve(v1::Mirrors::kResumeMirror, mirrors, ResumeMirror),
                             edge::Serve(v1::Mirrors::kPromoteMirror, mirrors, PromoteMirror),
                             edge::Serve(v1::Mirrors::kFailOverMirror, mirrors, FailOverMirror),
                             edge::Serve(v1::Mirrors::kDeleteMirror, mirrors, DeleteMirror),
                             edge::Serve(v1::Mirrors::kCheckMirror, mirrors, CheckMirror),
                             edge::Serve(v1::Mirrors::kVerifyMirror, mirrors, VerifyAndAccount),
                             edge::Serve(v1::Mirrors::kAccountForMirror, mirrors, AccountForMirror),
                             edge::Serve(v1::Mirrors::kFailBackMirror, mirrors, FailBackMirror)});
}

host::Methods AdminFeature::InternalMethods() { return ComparisonMethods(core_); }

access::RuleTable AdminFeature::AccessRules() const { return kAdminRules; }

}  // namespace weir::mirror
