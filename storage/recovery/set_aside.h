// SPDX-License-Identifier: Apache-2.0
// Keeps what a recovered quorum does not know from being removed as a stray.
#pragma once

#include <vector>

#include "common/host/task.h"
#include "common/identity/data_folders.h"
#include "common/metadata/image.h"

namespace weir::storage {

// Moves the replicas that `image` does not keep in these folders to set-aside/ there. None is open.
host::Task<Result<void>> SetAside(std::vector<identity::OpenFolder> folders, NodeId self,
                                  metadata::Image image);

}  // namespace weir::storage
