// SPDX-License-Identifier: Apache-2.0
// A frame is what one synced write brings to the journal's file. Frames begin at whole blocks, so
// that no write touches a block with what was acknowledged before. Pure.
//
//   | head | table of records | head and table of the previous frame | batches | zeros |
//
// The head and the table are the frame's summary. Every head has the file's id, which nobody
// outside knows: bytes that a client sent, or that an older file left, are never taken for one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/uuid.h"
#include "storage/journal/record.h"

namespace weir::journal {

inline constexpr uint64_t kBlockBytes = 4096;

constexpr uint64_t BlocksOf(uint64_t bytes) { return (bytes + kBlockBytes - 1) / kBlockBytes; }

// Where a position of the ring is in the file.
constexpr uint64_t BytesAt(uint64_t position) { return (1 + position) * kBlockBytes; }

// Each opening numbers its frames in a range of its own, so that no sequence is used twice.
constexpr uint64_t GenerationOf(uint64_t sequence) { return sequence >> 32; }
constexpr uint64_t NextGeneration(uint64_t sequence) { return (GenerationOf(sequence) + 1) << 32; }

// The file's first block. Every opening writes it again.
struct FileHead {
  static constexpr int kLegacyFormat = 1;
  static constexpr int kFormat = 2;

  Uuid id;
  // The first sequence of the opening that wrote this.
  uint64_t sequence = 0;
  // The newest frame that this opening kept, and made durable.
  uint64_t previous = 0;
  // Of another format, only the id is read.
  int format = kFormat;

  std::string Encode() const;
  static std::optional<FileHead> Decode(std::string_view bytes);
};

struct FrameHead {
  static constexpr size_t kBytes = 80;
  // A record's head, and the checksum of its batch.
  static constexpr size_t kEntryBytes = RecordHead::kBytes + sizeof(uint32_t);

  // Grows from frame to frame; not always by one.
  uint64_t sequence = 0;
  // Of the frame before, which was durable when this one was written; 0: there is none.
  uint64_t previous = 0;
  // The first frame that is needed; this one where none before it is.
  uint64_t needed = 0;
  // The block of the ring where it belongs, and how many blocks the ring had.
  uint64_t position = 0;
  uint64_t ring_blocks = 0;
  uint32_t records = 0;
  // Of the table.
  uint32_t checksum = 0;
  // Of the previous frame's summary; 0 where that is unknown.
  uint32_t repeated_bytes = 0;
  // Of the whole frame, without the zeros.
  uint32_t bytes = 0;
  // It is in the format of legacy_frame.h.
  bool is_legacy = false;

  static constexpr uint64_t SummaryBytes(uint64_t records) {
    return kBytes + records * kEntryBytes;
  }
  uint64_t blocks() const { return BlocksOf(bytes); }
  bool is_sound() const;

  std::string Encode(const Uuid& file) const;
  // Nothing where `bytes` do not begin with a head of this file.
  static std::optional<FrameHead> Decode(std::string_view bytes, const Uuid& file);

  bool operator==(const FrameHead&) const = default;
};

// What can be known of a frame in the file.
struct Frame {
  struct Record {
    RecordHead head;
    // Where its batch is in the file; nothing if it has none, or the batch is corrupt.
    std::optional<uint64_t> position;

    bool is_corrupt() const { return head.body_bytes() > 0 && !position; }
  };

  FrameHead head;
  // Nothing if no copy of the table is intact.
  std::optional<std::vector<Record>> records;
  // The intact summaries of this frame and the previous one, or empty.
  std::string summary;
  std::string repeated;
  // Its own summary and all its batches are intact.
  bool is_whole = false;

  // `bytes` are what the file has at the frame's position. `copy` is the summary that the next
  // frame repeats, if any.
  static Frame Decode(const FrameHead& head, std::string_view bytes, std::string_view copy,
                      const Uuid& file);
};

class FrameBuilder {
 public:
  struct Built {
    FrameHead head;
    std::string summary;
    // Whole blocks.
    Pieces pieces;
  };

  explicit FrameBuilder(size_t records);

  void Add(const RecordHead& record, Pieces batch);
  // Completes `head`, of which the caller sets the sequences and the place in the ring.
  Built Finish(FrameHead head, std::string_view repeated, const Uuid& file) &&;

 private:
  std::string summary_;
  // The first is a placeholder for the summaries.
  Pieces pieces_;
};

}  // namespace weir::journal
