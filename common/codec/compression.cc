// SPDX-License-Identifier: Apache-2.0
#include "common/codec/compression.h"

#include <glog/logging.h>

#include <utility>

#include "common/codec/compression_formats.h"
#include "common/codec/compression_stream.h"

namespace weir::codec {

std::string_view NameOf(Compression compression) {
  switch (compression) {
    case Compression::kNone:
      return "none";
    case Compression::kGzip:
      return "gzip";
    case Compression::kSnappy:
      return "snappy";
    case Compression::kLz4:
      return "lz4";
    case Compression::kZstd:
      return "zstd";
  }
  return "unknown";
}

std::optional<Levels> LevelsOf(Compression compression) {
  switch (compression) {
    case Compression::kGzip:
      return Levels{.least = 1, .most = 9, .usual = -1};
    case Compression::kLz4:
      return Levels{.least = 1, .most = 17, .usual = 9};
    case Compression::kZstd:
      return Levels{.least = -131'072, .most = 22, .usual = 3};
    case Compression::kNone:
    case Compression::kSnappy:
      break;
  }
  return std::nullopt;
}

bool IsLevel(Compression compression, int level) {
  auto levels = LevelsOf(compression);
  if (!levels) return false;
  return level == levels->usual || (levels->least <= level && level <= levels->most);
}

std::unique_ptr<Encoder> MakeEncoder(Compression compression, int level) {
  auto levels = LevelsOf(compression);
  if (levels && level == kUsualLevel) level = levels->usual;
  if (levels) CHECK(IsLevel(compression, level)) << NameOf(compression) << " level " << level;
  switch (compression) {
    case Compression::kNone:
      return nullptr;
    case Compression::kGzip:
      return MakeGzipEncoder(level);
    case Compression::kSnappy:
      return MakeSnappyEncoder();
    case Compression::kLz4:
      return MakeLz4Encoder(level);
    case Compression::kZstd:
      return MakeZstdEncoder(level);
  }
  CHECK(false) << "no compression " << static_cast<int>(compression);
  std::unreachable();
}

void AppendCompressed(Compression compression, int level, std::string_view bytes,
                      std::string* out) {
  if (auto encoder = MakeEncoder(compression, level)) {
    encoder->Append(bytes, /*is_last=*/true, out);
  } else {
    out->append(bytes);
  }
}

std::string Compress(Compression compression, std::string_view bytes, int level) {
  std::string out;
  AppendCompressed(compression, level, bytes, &out);
  return out;
}

Answer<std::string> Decompress(Compression compression, std::string_view bytes, size_t limit) {
  Decompressor decompressor(compression, bytes, limit);
  std::string out;
  while (true) {
    auto piece = decompressor.Next();
    if (!piece) return std::unexpected(piece.error());
    if (piece->empty()) return out;
    out.append(*piece);
  }
}

std::unexpected<Refusal> NotLawful(std::string_view format, std::string_view what) {
  return Refuse(ErrorCode::kCorruptMessage,
                "the " + std::string(format) + " stream " + std::string(what));
}

std::unexpected<Refusal> BeyondLimit(std::string_view format, size_t limit) {
  return Refuse(ErrorCode::kMessageTooLarge, "the " + std::string(format) +
                                                 " stream holds more than the " +
                                                 std::to_string(limit) + " bytes that it may");
}

}  // namespace weir::codec
