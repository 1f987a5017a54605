// SPDX-License-Identifier: Apache-2.0
#include "common/codec/compression_stream.h"

#include <glog/logging.h>

#include <utility>

#include "common/codec/compression_formats.h"

namespace weir::codec {
namespace {

// A stream that fits is encoded in one call, in which the library knows its size.
constexpr size_t kPendingBytesMax = size_t{4} << 20;

// Null without compression.
std::unique_ptr<Decoder> MakeDecoder(Compression compression, std::string_view bytes,
                                     size_t limit) {
  switch (compression) {
    case Compression::kNone:
      return nullptr;
    case Compression::kGzip:
      return MakeGzipDecoder(bytes);
    case Compression::kSnappy:
      return MakeSnappyDecoder(bytes, limit);
    case Compression::kLz4:
      return MakeLz4Decoder(bytes);
    case Compression::kZstd:
      return MakeZstdDecoder(bytes);
  }
  CHECK(false) << "no compression " << static_cast<int>(compression);
  std::unreachable();
}

}  // namespace

Decompressor::Decompressor(Compression compression, std::string_view bytes, size_t limit)
    : compression_(compression),
      limit_(limit),
      decoder_(MakeDecoder(compression, bytes, limit)),
      uncompressed_(decoder_ ? std::string_view() : bytes) {}

Decompressor::~Decompressor() = default;

Answer<std::string_view> Decompressor::Next() {
  Answer<std::string_view> piece = decoder_ ? decoder_->Next() : std::exchange(uncompressed_, {});
  if (!piece) return piece;
  produced_ += piece->size();
  if (produced_ > limit_) return BeyondLimit(NameOf(compression_), limit_);
  return piece;
}

bool Decompressor::is_portable() const { return !decoder_ || decoder_->is_portable(); }

Compressor::Compressor(Compression compression, int level, std::string* out)
    : encoder_(MakeEncoder(compression, level)), out_(out) {}

Compressor::~Compressor() = default;

void Compressor::Write(std::string_view bytes) {
  if (!encoder_) {
    out_->append(bytes);
    return;
  }
  while (pending_.size() + bytes.size() > kPendingBytesMax) {
    const size_t taken = kPendingBytesMax - pending_.size();
    pending_.append(bytes.substr(0, taken));
    bytes.remove_prefix(taken);
    encoder_->Append(pending_, /*is_last=*/false, out_);
    pending_.clear();
  }
  pending_.append(bytes);
}

void Compressor::Finish() {
  if (encoder_) encoder_->Append(pending_, /*is_last=*/true, out_);
}

}  // namespace weir::codec
