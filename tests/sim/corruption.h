// SPDX-License-Identifier: Apache-2.0
// Corrupts what a disk has stored, as faulty hardware does. It knows files only by their names, so
// a new kind of file is covered at once. Which files may be corrupted is the caller's decision.
#pragma once

#include <cstdint>
#include <optional>
#include <ostream>
#include <span>
#include <string>
#include <string_view>

#include "tests/sim/chance.h"
#include "tests/sim/file_tree.h"
#include "tests/sim/sim_disk.h"

namespace weir::sim {

enum class CorruptionKind : uint8_t {
  kFlippedBit,
  kZeroedSector,
  kRandomSector,
  // A block, or the whole file, has its earlier contents.
  kLostWrite,
  // A sector has the contents of another one, of any file.
  kMisdirectedWrite,
  kShortFile,
  kMissingFile,
};

struct Corruption {
  CorruptionKind kind = CorruptionKind::kFlippedBit;
  std::string path;
  // The file's contents, which differ. A missing file has none afterwards.
  std::string before;
  std::string after;

  // All bytes that are changed or lost lie in [from, to).
  size_t from() const;
  size_t to() const;
};

std::ostream& operator<<(std::ostream& out, const Corruption& corruption);

bool IsSegment(std::string_view path);

// Corrupts one of `paths` in `files`, and prefers what was written since `earlier`. Returns nothing
// if its draws happen to change nothing.
std::optional<Corruption> CorruptFile(Chance& chance, FileTree& files, const FileTree& earlier,
                                      std::span<const std::string> paths);

// Corrupts a bit or a sector of one segment among `paths`, while a process may have it open.
std::optional<Corruption> CorruptOpenSegment(Chance& chance, SimDisk& disk,
                                             std::span<const std::string> paths);

}  // namespace weir::sim
