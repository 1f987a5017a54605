// SPDX-License-Identifier: Apache-2.0
// The methods of weir.node.v1.RemoteLogs for backups and restores. One strand.
#pragma once

#include "controller/service/feature.h"

namespace weir::service {

host::Methods BackupMethods(const ControllerCore& core);

}  // namespace weir::service
