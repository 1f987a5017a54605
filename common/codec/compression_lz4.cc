// SPDX-License-Identifier: Apache-2.0
// One LZ4 frame. Written as Kafka's clients want it: independent blocks of 64 KiB, no size and no
// checksum of the contents (the batch has its own). Read is any frame that the format allows, and
// what checksums it has are held to. Like Kafka, the decoder ignores what follows the frame.
#include <glog/logging.h>
#include <lz4frame.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>

#include "common/codec/compression_formats.h"
#include "common/codec/reader.h"

namespace weir::codec {
namespace {

constexpr std::string_view kName = "lz4";
constexpr std::string_view kMagic("\x04\x22\x4d\x18", 4);
// Kafka's usual level means the fast compressor, any other the thorough one at that level.
constexpr int kKafkasUsualLevel = 9;
constexpr int kFast = 0;
constexpr int kThoroughLeast = 3;
constexpr int kThoroughMost = 12;

int LibraryLevel(int level) {
  if (level == kKafkasUsualLevel) return kFast;
  return std::clamp(level, kThoroughLeast, kThoroughMost);
}

size_t Checked(size_t outcome) {
  CHECK(!LZ4F_isError(outcome)) << LZ4F_getErrorName(outcome);
  return outcome;
}

// Java's clients know neither linked blocks nor dictionaries, and take an empty block for the end.
// `frame` is well-formed.
bool IsReadableByJava(std::string_view frame) {
  constexpr uint8_t kIndependentBlocks = 0x20;
  constexpr uint8_t kBlockChecksums = 0x10;
  constexpr uint8_t kContentSize = 0x08;
  constexpr uint8_t kDictionary = 0x01;
  constexpr uint32_t kBlockSizeBits = 0x7fff'ffff;
  Reader in(frame.substr(kMagic.size()));
  const auto flags = in.Fixed<uint8_t>();
  if ((flags & kIndependentBlocks) == 0 || (flags & kDictionary) != 0) return false;
  // The largest block size and the header's checksum take a byte each.
  in.Run(2 + ((flags & kContentSize) != 0 ? sizeof(uint64_t) : 0));
  while (const uint32_t block = std::byteswap(in.Fixed<uint32_t>())) {
    if ((block & kBlockSizeBits) == 0) return false;
    in.Run((block & kBlockSizeBits) + ((flags & kBlockChecksums) != 0 ? sizeof(uint32_t) : 0));
  }
  return true;
}

class Lz4Encoder final : public Encoder {
 public:
  explicit Lz4Encoder(int level) {
    Checked(LZ4F_createCompressionContext(&context_, LZ4F_VERSION));
    preferences_.frameInfo.blockSizeID = LZ4F_max64KB;
    preferences_.frameInfo.blockMode = LZ4F_blockIndependent;
    preferences_.compressionLevel = LibraryLevel(level);
    preferences_.autoFlush = 1;
  }
  ~Lz4Encoder() override { LZ4F_freeCompressionContext(context_); }

  void Append(std::string_view bytes, bool is_last, std::string* out) override {
    const size_t begin = out->size();
    out->resize(begin + LZ4F_HEADER_SIZE_MAX + LZ4F_compressBound(bytes.size(), &preferences_));
    char* at = out->data() + begin;
    auto space = [&] { return static_cast<size_t>(out->data() + out->size() - at); };
    if (!has_begun_) at += Checked(LZ4F_compressBegin(context_, at, space(), &preferences_));
    has_begun_ = true;
    if (!bytes.empty()) {
      at +=
          Checked(LZ4F_compressUpdate(context_, at, space(), bytes.data(), bytes.size(), nullptr));
    }
    if (is_last) at += Checked(LZ4F_compressEnd(context_, at, space(), nullptr));
    out->resize(out->size() - space());
  }

 private:
  LZ4F_cctx* context_ = nullptr;
  LZ4F_preferences_t preferences_ = LZ4F_INIT_PREFERENCES;
  bool has_begun_ = false;
};

class Lz4Decoder final : public Decoder {
 public:
  explicit Lz4Decoder(std::string_view bytes) : frame_(bytes), rest_(bytes) {
    Checked(LZ4F_createDecompressionContext(&context_, LZ4F_VERSION));
  }
  ~Lz4Decoder() override { LZ4F_freeDecompressionContext(context_); }

  Answer<std::string_view> Next() override {
    // The library would skip frames that are none of ours.
    if (!frame_.starts_with(kMagic)) return NotLawful(kName, "does not begin with a frame's magic");
    while (!has_ended_) {
      size_t produced = piece_.size();
      size_t consumed = rest_.size();
      const size_t outcome =
          LZ4F_decompress(context_, piece_.data(), &produced, rest_.data(), &consumed, nullptr);
      if (LZ4F_isError(outcome)) {
        return NotLawful(kName, "is spoiled: " + std::string(LZ4F_getErrorName(outcome)));
      }
      rest_.remove_prefix(consumed);
      has_ended_ = outcome == 0;
      if (produced > 0) return std::string_view(piece_.data(), produced);
      if (!has_ended_ && consumed == 0) return NotLawful(kName, "ends early");
    }
    return std::string_view();
  }

  bool is_portable() const override {
    return has_ended_ && rest_.empty() && IsReadableByJava(frame_);
  }

 private:
  LZ4F_dctx* context_ = nullptr;
  const std::string_view frame_;
  std::string_view rest_;
  bool has_ended_ = false;
  std::array<char, kPieceBytes> piece_;
};

}  // namespace

std::unique_ptr<Encoder> MakeLz4Encoder(int level) { return std::make_unique<Lz4Encoder>(level); }

std::unique_ptr<Decoder> MakeLz4Decoder(std::string_view bytes) {
  return std::make_unique<Lz4Decoder>(bytes);
}

}  // namespace weir::codec
