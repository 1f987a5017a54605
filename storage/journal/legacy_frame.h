// SPDX-License-Identifier: Apache-2.0
// Reads the frames of format 1, which stay in the ring until they are overwritten. One checksum
// covers all their records, so such a frame is either whole or lost. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/base/uuid.h"
#include "storage/journal/frame.h"

namespace weir::journal {

// The file id in the head that `bytes` begin with, if that head is intact.
std::optional<Uuid> FileIdOfLegacyFrame(std::string_view bytes);

// `position` is where `bytes` were found, because such a head does not say where it belongs.
std::optional<FrameHead> DecodeLegacyHead(std::string_view bytes, uint64_t position,
                                          const Uuid& file);

Frame DecodeLegacyFrame(const FrameHead& head, std::string_view bytes);

}  // namespace weir::journal
