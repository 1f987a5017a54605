// SPDX-License-Identifier: Apache-2.0
#include "cli/command/dry_run.h"

namespace weir::cli {

namespace admin = weir::admin::v1;

host::Task<int> CheckDryRun(Cluster& cluster, Common common) {
  constexpr int32_t kLevelNeeded = 4;
  if (!common.dry_run) co_return kOk;
  const auto answer = co_await Ask<admin::ListFeaturesResponse>(cluster, "Features/ListFeatures",
                                                                admin::ListFeaturesRequest());
  // A cluster that denies anything has a version that knows dry runs.
  if (!answer && answer.error().code == host::StatusCode::kPermissionDenied) co_return kOk;
  if (!answer) co_return Complain(answer.error());
  for (const auto& feature : answer->features()) {
    if (feature.name() == "features/metadata" && feature.level() >= kLevelNeeded) co_return kOk;
  }
  co_return Complain(
      "this cluster is too old for a dry run of that, so nothing was asked; bring its processes to "
      "this version, then: weir cluster upgrade");
}

}  // namespace weir::cli
