// SPDX-License-Identifier: Apache-2.0
// Stream threads join, crash, restart and lose responses, while the coordinator is replaced and the
// topics and settings change. Checks what the threads run, not what the coordinator believes.
#pragma once

#include <cstdint>
#include <string>

namespace weir::coordinator::streams {

// What went wrong with this seed; empty if nothing did.
std::string FaultInChurn(uint64_t seed);

}  // namespace weir::coordinator::streams
