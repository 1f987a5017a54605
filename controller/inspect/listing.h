// SPDX-License-Identifier: Apache-2.0
// What a quorum's log and its snapshot hold, as lines: for a person, a record a line, as tests
// print them, or JSON, an object a line. Here alone is decided what is shown of them, whether a
// folder is looked into or a controller is asked. Pure.
#pragma once

#include <cstddef>
#include <limits>
#include <optional>
#include <ostream>
#include <string_view>
#include <vector>

#include "controller/quorum/quorum_log.h"

namespace weir::inspect {

enum class Format { kText, kJson };

void List(const quorum::LogEntry& entry, Format format, std::ostream& out);

// Some of a snapshot's records, of which there may be hundreds of thousands.
struct Part {
  // The number of the first, from 0.
  size_t from = 0;
  // At most so many, and so many bytes of the snapshot; but one record at least.
  size_t records_max = std::numeric_limits<size_t>::max();
  size_t bytes_max = std::numeric_limits<size_t>::max();
};

// Where a part ended: before record `next`, of `records` in all.
struct PartEnd {
  size_t next = 0;
  size_t records = 0;
};

// A snapshot and where its records are, so that they are searched once for all of its parts.
struct IndexedSnapshot {
  explicit IndexedSnapshot(quorum::StoredSnapshot snapshot);

  quorum::StoredSnapshot stored;
  // They point into `stored`. Nothing if its state is no weir.metadata.v1.Snapshot.
  std::optional<std::vector<std::string_view>> records;
};

// As text, what the snapshot is comes before its first record; as JSON, a part is one object, which
// says it too. Nothing where the state is no weir.metadata.v1.Snapshot; what is known of it is
// listed all the same.
std::optional<PartEnd> List(const quorum::StoredSnapshot& snapshot, const Part& part, Format format,
                            std::ostream& out);
std::optional<PartEnd> List(const IndexedSnapshot& indexed, const Part& part, Format format,
                            std::ostream& out);

}  // namespace weir::inspect
