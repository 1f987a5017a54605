// SPDX-License-Identifier: Apache-2.0
// Compression and decompression a piece at a time, in memory that does not grow with the stream.
// Pure. The formats and framings are those of compression.h.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/codec/compression.h"

namespace weir::codec {

class Decoder;
class Encoder;

// Reads every framing that Kafka's broker reads, unless a checksum in it is wrong. It holds one
// piece of output and what the format needs: 32 KiB for gzip, two blocks of at most 4 MiB for LZ4,
// one block for snappy, and the frame's window of at most 128 MiB, as far as it fills, for zstd.
class Decompressor {
 public:
  // `bytes` outlives it.
  Decompressor(Compression compression, std::string_view bytes, size_t limit);
  ~Decompressor();
  Decompressor(const Decompressor&) = delete;
  Decompressor& operator=(const Decompressor&) = delete;

  // The next piece, valid until the next call; empty at the end. CORRUPT_MESSAGE if the stream is
  // malformed, MESSAGE_TOO_LARGE if it holds more than `limit` bytes. Not to be called after that.
  Answer<std::string_view> Next();

  // Whether all of Kafka's clients can read this framing. Known at the end of the stream.
  bool is_portable() const;

  // The size of all pieces so far.
  size_t produced() const { return produced_; }

 private:
  const Compression compression_;
  const size_t limit_;
  // Exactly one of the two is used.
  std::unique_ptr<Decoder> decoder_;
  std::string_view uncompressed_;
  size_t produced_ = 0;
};

// Writes a portable stream. Up to 4 MiB of input it is the one that Compress writes.
class Compressor {
 public:
  // Appends to `out`, which outlives it. `level` as in Compress.
  Compressor(Compression compression, int level, std::string* out);
  ~Compressor();
  Compressor(const Compressor&) = delete;
  Compressor& operator=(const Compressor&) = delete;

  void Write(std::string_view bytes);
  // Ends the stream. To be called once.
  void Finish();

 private:
  // Null without compression.
  std::unique_ptr<Encoder> encoder_;
  std::string* const out_;
  std::string pending_;
};

}  // namespace weir::codec
