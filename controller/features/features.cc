// SPDX-License-Identifier: Apache-2.0
#include "controller/features/features.h"

#include "controller/features/backup/core/decisions.h"
#include "controller/features/backup/methods.h"
#include "controller/features/mirroring/core/decisions.h"
#include "controller/features/mirroring/findings.h"
#include "controller/features/mirroring/methods.h"
#include "controller/features/queues/findings.h"
#include "controller/features/routes/core/decisions.h"
#include "controller/features/routes/findings.h"
#include "controller/features/routes/methods.h"
#include "controller/features/schemas/findings.h"
#include "controller/features/tiering/core/decisions.h"
#include "controller/features/tiering/findings.h"
#include "controller/features/tiering/methods.h"

namespace weir::service {

Features AllFeatures() {
  using metadata::v1::Record;
  static constexpr Feature kFeatures[] = {
      {RouteChangeMethods, FindStuckRoutes, {&Record::has_route, decide::RestoreRoute}},
      {.find_problems = FindStalledQueues},
      {RemoteLogMethods, FindTieringProblems, {&Record::has_remote_log, decide::RestoreRemoteLog}},
      {.find_problems = FindSchemaRegistryProblems},
      {MirrorChangeMethods,
       FindMirrorProblems,
       {&Record::has_mirroring, decide::RestoreMirroring},
       decide::MigrateMirrors},
      {.methods = BackupMethods, .migrate = decide::MigrateBackups},
  };
  return kFeatures;
}

}  // namespace weir::service
