// SPDX-License-Identifier: Apache-2.0
// Tells an older copy of a data directory from the original, by its mark. Pure.
//
// A node's record holds one mark: a lower bound for every directory to which one of its replicas is
// assigned. That includes a directory that the node was started without, and which may return.
#pragma once

#include <vector>

#include "common/metadata/image.h"
#include "controller/decide/commands.h"

namespace weir::decide {

// The mark to record for `node` when its present directories have reached `reached`. The recorded
// mark does not rise while a replica is assigned to an absent directory, which cannot keep up.
LogIndex MarkToRecord(const metadata::Image& image, const metadata::Node& node, LogIndex reached);

// The directories of the registration that are older copies.
std::vector<DirectoryId> OutdatedDirectories(const metadata::Image& image,
                                             const RegisterNode& command);

}  // namespace weir::decide
