// SPDX-License-Identifier: Apache-2.0
// Matches a run of source batches, and says which records go to which target partition. The result
// depends on the records, their schemas and the checkpoint alone, never on where a run begins or
// ends. Pure.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/codec/compression.h"
#include "common/metadata/route.h"
#include "common/schema/decoded_record.h"
#include "storage/features/routes/core/checkpoint.h"
#include "storage/features/routes/core/plan.h"

namespace weir::route {

// A record above one of these limits is not matched, and holds the route.
inline constexpr size_t kRecordBytesMax = size_t{64} << 20;
inline constexpr int32_t kRecordHeadersMax = 10'000;

struct SelectedRecord {
  // In the source.
  Offset offset;
  WallTime timestamp;
  // The key, the value and the headers, encoded as in a batch.
  std::string_view body;
  // Of its batch in the source.
  codec::Compression compression = codec::Compression::kNone;
  // An operator has allowed the route to leave it out where it is refused.
  bool may_skip = false;
};

// A record that cannot be copied. The route does not pass it.
struct Hold {
  Offset offset;
  // A sentence for an operator, without a full stop.
  std::string reason;
  // Nothing if the route cannot match the record.
  std::optional<PartitionId> refused_by = std::nullopt;
  // The record may mean several schemas.
  bool is_ambiguous = false;
};

struct Selection {
  // One past the last source offset that it covers.
  Offset end;
  Counts counts;
  // Each list is in source order, and not empty.
  std::vector<std::pair<PartitionId, std::vector<SelectedRecord>>> copies;
  // Owns the bodies: one of each record, however many targets it has.
  std::shared_ptr<const void> storage;
  // The memory that it takes, with the batches that are built from it.
  size_t bytes = 0;
  // Why it stopped at `end`, which may then be where it began.
  std::optional<Hold> hold = std::nullopt;
  // Or else the record at `end` needs a newer view of the registry than the checkpoint's.
  bool needs_schemas = false;
  // Its id may be another registry's, so only a view that has the schema will do.
  bool awaits_import = false;
};

struct SourceRun {
  PartitionIndex partition;
  // Whole batches without aborted records. The first may begin below `from`.
  Bytes batches;
  Offset from;
  // Records from this offset on are left out. Nothing is in between the last batch and it.
  Offset end;
  std::optional<metadata::RouteSkip> skip = std::nullopt;
};

// It stops at the first record after about `bytes_max` bytes of decompressed records, their JSON
// and copies. `checkpoint` has a layout for each of `targets`. Without a registry `decoder` is
// null.
Selection Select(const Plan& plan, const std::vector<Target>& targets, const Checkpoint& checkpoint,
                 const SourceRun& run, size_t bytes_max, schema::FieldDecoder* decoder = nullptr);

}  // namespace weir::route
