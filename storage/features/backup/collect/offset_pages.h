// SPDX-License-Identifier: Apache-2.0
// The committed offsets in one partition of __consumer_offsets, a page at a time. Pure.
#pragma once

#include <cstddef>

#include "common/metadata/image.h"
#include "proto/node/group_offsets.pb.h"
#include "storage/coordinator/group/state.h"

namespace weir::tier {

// A page ends with the offset that takes it to about `bytes`. Offsets of open transactions are
// left out. The states of share groups span pages, so `with_states` needs a snapshot.
node::v1::ExportOffsetsResponse PageOfOffsets(const coordinator::group::State& state,
                                              const metadata::Image& image,
                                              const node::v1::OffsetsCursor& from, size_t bytes,
                                              bool with_states = false);

}  // namespace weir::tier
