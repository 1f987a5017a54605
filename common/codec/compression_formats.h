// SPDX-License-Identifier: Apache-2.0
// An encoder and a decoder for each format, of which compression.h and compression_stream.h choose.
// Private to this folder.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/codec/compression.h"

namespace weir::codec {

// How much a decoder returns at a time, where the format leaves the choice.
inline constexpr size_t kPieceBytes = size_t{64} << 10;

class Encoder {
 public:
  Encoder() = default;
  virtual ~Encoder() = default;
  Encoder(const Encoder&) = delete;
  Encoder& operator=(const Encoder&) = delete;

  // Compresses the next part of the stream to the end of `out`.
  virtual void Append(std::string_view bytes, bool is_last, std::string* out) = 0;
};

class Decoder {
 public:
  Decoder() = default;
  virtual ~Decoder() = default;
  Decoder(const Decoder&) = delete;
  Decoder& operator=(const Decoder&) = delete;

  // Both as in Decompressor.
  virtual Answer<std::string_view> Next() = 0;
  virtual bool is_portable() const = 0;
};

// Null without compression. `level` as in Compress.
std::unique_ptr<Encoder> MakeEncoder(Compression compression, int level);

std::unique_ptr<Encoder> MakeGzipEncoder(int level);
std::unique_ptr<Encoder> MakeSnappyEncoder();
std::unique_ptr<Encoder> MakeLz4Encoder(int level);
std::unique_ptr<Encoder> MakeZstdEncoder(int level);

std::unique_ptr<Decoder> MakeGzipDecoder(std::string_view bytes);
// Snappy decodes whole blocks. One that is larger than `limit` gets no memory.
std::unique_ptr<Decoder> MakeSnappyDecoder(std::string_view bytes, size_t limit);
std::unique_ptr<Decoder> MakeLz4Decoder(std::string_view bytes);
std::unique_ptr<Decoder> MakeZstdDecoder(std::string_view bytes);

std::unexpected<Refusal> NotLawful(std::string_view format, std::string_view what);
std::unexpected<Refusal> BeyondLimit(std::string_view format, size_t limit);

}  // namespace weir::codec
