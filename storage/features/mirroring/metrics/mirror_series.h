// SPDX-License-Identifier: Apache-2.0
// The series of the mirrors on one node. A partition's leader exports its lag, and the node that
// runs a mirror's rounds exports what concerns the whole mirror. On any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/time.h"
#include "common/metadata/image.h"
#include "common/telemetry/sheet.h"
#include "proto/node/mirroring.pb.h"

namespace weir::mirror {

struct MirrorReading {
  std::string name;
  // Of the partitions that the node leads.
  std::optional<node::v1::ReadCopiesResponse> copies = {};
  bool is_sync_node = false;
  // As in MirrorSync: -1 if this node has not copied group offsets yet.
  int64_t groups_age_ms = -1;
};

// `image` has all the mirrors of `readings`.
void PutMirrors(telemetry::Sheet& sheet, const std::vector<MirrorReading>& readings,
                const metadata::Image& image, WallTime now, telemetry::Detail detail);

}  // namespace weir::mirror
