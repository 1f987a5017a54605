// SPDX-License-Identifier: Apache-2.0
// Two forms are read: snappy-java's chunks behind a header, which Kafka's Java clients write, and
// one bare block, which librdkafka and others write. Written is the former, as Kafka does.
// Like Kafka, the decoder ignores the versions in a header, which some clients write little-endian,
// and trailing bytes that are too few for the length of a chunk.
#include <glog/logging.h>
#include <snappy.h>

#include <utility>

#include "common/codec/big_endian.h"
#include "common/codec/compression_formats.h"

namespace weir::codec {
namespace {

constexpr std::string_view kName = "snappy";
constexpr std::string_view kMagic("\x82SNAPPY\0", 8);
// The magic, a version, and the least version that can read it.
constexpr std::string_view kHeader("\x82SNAPPY\0\0\0\0\1\0\0\0\1", 16);
// Of what is compressed; snappy-java's own choice.
constexpr size_t kChunkBytes = 32 * 1024;
// No element of a block gives more than 64 bytes for 3; a block that promises more is a lie that
// need not be given memory.
constexpr size_t kExpansionMax = 22;

class SnappyEncoder final : public Encoder {
 public:
  void Append(std::string_view bytes, bool /*is_last*/, std::string* out) override {
    if (!std::exchange(has_begun_, true)) out->append(kHeader);
    while (!bytes.empty()) {
      std::string_view chunk = bytes.substr(0, kChunkBytes);
      bytes.remove_prefix(chunk.size());
      size_t begin = out->size();
      out->resize(begin + sizeof(int32_t) + snappy::MaxCompressedLength(chunk.size()));
      char* length_at = out->data() + begin;
      size_t size = 0;
      snappy::RawCompress(chunk.data(), chunk.size(), length_at + sizeof(int32_t), &size);
      StoreBigEndian<int32_t>(static_cast<int32_t>(size), length_at);
      out->resize(begin + sizeof(int32_t) + size);
    }
  }

 private:
  bool has_begun_ = false;
};

class SnappyDecoder final : public Decoder {
 public:
  SnappyDecoder(std::string_view bytes, size_t limit)
      : rest_(bytes),
        limit_(limit),
        is_bare_(bytes.size() < kHeader.size() || !bytes.starts_with(kMagic)) {
    if (is_bare_) return;
    is_portable_ = rest_.starts_with(kHeader);
    rest_.remove_prefix(kHeader.size());
  }

  Answer<std::string_view> Next() override {
    if (!std::exchange(is_bare_, false)) return NextChunk();
    if (rest_.empty()) return NotLawful(kName, "is empty");
    return Decode(std::exchange(rest_, {}));
  }

  bool is_portable() const override { return is_portable_ && rest_.empty(); }

 private:
  Answer<std::string_view> NextChunk() {
    while (rest_.size() >= sizeof(int32_t)) {
      // Streams that were joined have more headers. No length begins like one: it would be
      // negative.
      if (rest_.starts_with(kMagic.substr(0, sizeof(int32_t)))) {
        if (rest_.size() < kHeader.size()) return NotLawful(kName, "is shorter than its header");
        rest_.remove_prefix(kHeader.size());
        is_portable_ = false;
        continue;
      }
      const size_t size = LoadBigEndian<uint32_t>(rest_.data());
      rest_.remove_prefix(sizeof(int32_t));
      if (size > rest_.size()) return NotLawful(kName, "ends within a chunk");
      auto piece = Decode(rest_.substr(0, size));
      rest_.remove_prefix(size);
      if (!piece || !piece->empty()) return piece;
      is_portable_ = false;
    }
    return std::string_view();
  }

  Answer<std::string_view> Decode(std::string_view block) {
    size_t size = 0;
    if (!snappy::GetUncompressedLength(block.data(), block.size(), &size)) {
      return NotLawful(kName, "has a block without a length");
    }
    if (size > block.size() * kExpansionMax) {
      return NotLawful(kName, "has a block of " + std::to_string(block.size()) +
                                  " bytes that promises " + std::to_string(size) +
                                  "; snappy gives at most 22 for each");
    }
    if (size > limit_) return BeyondLimit(kName, limit_);
    piece_.resize(size);
    if (!snappy::RawUncompress(block.data(), block.size(), piece_.data())) {
      return NotLawful(kName, "has a spoiled block");
    }
    return std::string_view(piece_);
  }

  std::string_view rest_;
  const size_t limit_;
  // `rest_` is one block without a header or a length.
  bool is_bare_;
  bool is_portable_ = true;
  std::string piece_;
};

}  // namespace

std::unique_ptr<Encoder> MakeSnappyEncoder() { return std::make_unique<SnappyEncoder>(); }

std::unique_ptr<Decoder> MakeSnappyDecoder(std::string_view bytes, size_t limit) {
  return std::make_unique<SnappyDecoder>(bytes, limit);
}

}  // namespace weir::codec
