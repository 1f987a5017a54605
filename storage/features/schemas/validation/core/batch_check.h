// SPDX-License-Identifier: Apache-2.0
// Checks every record of a batch against its topic's rules, and says what is wrong with each. It
// works in slices, so that a slow batch shares the work threads with others. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/bytes.h"
#include "common/codec/compression_stream.h"
#include "common/records/batch.h"
#include "common/records/limits.h"
#include "storage/features/schemas/core/parsed_schemas.h"
#include "storage/features/schemas/validation/core/record_splitter.h"
#include "storage/features/schemas/validation/core/schema_resolver.h"

namespace weir::registry {

// The work of one slice, in bytes of records. It takes about two milliseconds.
inline constexpr int64_t kSliceBytes = 512 << 10;

struct SchemaUse {
  schema::Part part = schema::Part::kValue;
  SchemaKey key;

  auto operator<=>(const SchemaUse&) const = default;
};

struct Findings {
  int64_t invalid_count = 0;
  // The records after one that could not be read, and those that their schema cannot decide.
  int64_t unchecked_count = 0;
  // By the record's index, and bounded as log::RecordErrors is.
  std::map<int32_t, std::string> errors;
  // A record names a schema that the state may not have yet.
  bool has_miss = false;
  std::set<SchemaUse> uses;
};

// The largest record of a compressed batch that a check may copy.
struct RecordBuffers {
  size_t own_bytes = kSplitRecordBytesMax;
  // After UseSharedBuffer. A larger record is invalid.
  size_t shared_bytes = kSplitRecordBytesMax;
};

class BatchCheck {
 public:
  // A batch whose header or checksum is wrong has no findings, because the log rejects it with a
  // better error.
  BatchCheck(RulesPtr rules, Bytes batch, RecordBuffers buffers = {});

  // Goes on until the batch ends or `budget` is used up, from which it takes what it has done.
  void Advance(const State& state, ParsedSchemas& parsed, int64_t& budget);
  // Forgets all progress, and frees its memory.
  void Restart();
  // It has met a record that is too large for its own buffer, and advances no further.
  bool needs_shared_buffer() const { return needs_shared_buffer_; }
  // Begins again with the larger limit, which holds until it is done or restarted.
  void UseSharedBuffer();

  bool is_done() const { return is_done_; }
  const Findings& findings() const { return findings_; }
  const ValidationRules& rules() const { return *rules_; }
  int32_t record_count() const { return header_ ? header_->count : 0; }
  // Such a check holds a decompressor's memory between slices.
  bool is_compressed() const;

 private:
  struct Reading {
    Reading(records::Compression compression, std::string_view bytes, size_t buffer_bytes)
        : decompressor(compression, bytes, records::kDecompressedBytesMax),
          splitter(buffer_bytes) {}

    codec::Decompressor decompressor;
    RecordSplitter splitter;
    int32_t index = 0;
  };

  // Returns false at the end of the batch.
  bool Step(Reading& reading, const SchemaResolver::Sources& sources, int64_t& budget);
  void CheckRecord(int32_t index, const SplitRecord& record,
                   const SchemaResolver::Sources& sources);
  schema::Checked<void> CheckField(const SplitRecord& record, schema::Part part,
                                   const SchemaResolver::Sources& sources);
  void AddUnreadable(const Reading& reading);
  template <class Describe>
  void AddError(int32_t index, Describe describe);
  void Finish();

  const RulesPtr rules_;
  const Bytes batch_;
  // It is unset if there is nothing to check.
  const std::optional<records::BatchHeader> header_;
  const RecordBuffers buffers_;
  size_t buffer_bytes_ = buffers_.own_bytes;
  bool needs_shared_buffer_ = false;
  std::unique_ptr<Reading> reading_;
  SchemaResolver resolver_;
  Findings findings_;
  bool is_done_ = false;
};

// One slice. It advances the first check, and finishes as many of the others as fit.
void CheckSlice(std::span<const std::shared_ptr<BatchCheck>> checks, const State& state,
                ParsedSchemas& parsed);

}  // namespace weir::registry
