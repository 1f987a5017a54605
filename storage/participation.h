// SPDX-License-Identifier: Apache-2.0
// Whether a node has taken part in its cluster: at some time since it registered it was active, and
// all that lies there was in sync. Whoever stops nodes one by one waits for that. Nothing later
// changes it, for to be let in again and to catch up it needs others; a replica that nobody leads
// has nobody to catch up with. A value.
#pragma once

#include "common/metadata/image.h"

namespace weir::storage {

class Participation {
 public:
  // `epoch` is that of the node's session: an image may still tell of its life before. To be asked
  // again and again.
  bool Holds(const metadata::Image& image, NodeId self, NodeEpoch epoch);

 private:
  bool has_caught_up_ = false;
  // Where it had not; the same image is not looked through twice.
  LogIndex looked_at_;
};

}  // namespace weir::storage
