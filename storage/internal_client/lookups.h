// SPDX-License-Identifier: Apache-2.0
// Looks things up in a node's metadata for a client, with the errors that it gets if they are not
// there. Pure.
#pragma once

#include <map>
#include <string>

#include "common/base/error_code.h"
#include "common/metadata/image.h"

namespace weir::storage {

// Until its first image a node must not claim that there are no topics or groups.
Answer<void> CheckHasMetadata(const metadata::Image& image);
Answer<metadata::Topic> FindTopic(const metadata::Image& image, const std::string& name);

// The leader of each partition of __consumer_offsets.
std::map<PartitionId, NodeId> CoordinatorsIn(const metadata::Image& image);

}  // namespace weir::storage
