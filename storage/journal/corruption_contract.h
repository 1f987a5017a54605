// SPDX-License-Identifier: Apache-2.0
// Writes a small journal, corrupts each of its sectors and writes in every way, and compares what
// each opening finds with what was committed.
#pragma once

#include <cstdint>
#include <string>

namespace weir::journal {

// What is wrong with the first opening that breaks a rule; empty if none does.
std::string FaultOfCorruption(uint64_t seed);

}  // namespace weir::journal
