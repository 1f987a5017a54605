// SPDX-License-Identifier: Apache-2.0
// Zstandard frames, RFC 8878. Several one behind the other are one stream, as zstd has it.
#include <glog/logging.h>
#include <zstd.h>

#include <algorithm>
#include <array>
#include <utility>

#include "common/codec/compression_formats.h"

namespace weir::codec {
namespace {

constexpr std::string_view kName = "zstd";
// The largest window that the highest level writes, and that Java's clients read.
constexpr int kWindowLogMax = 27;
constexpr std::string_view kMagic = "\x28\xb5\x2f\xfd";
// The levels above it take most of a GiB for a stream of unknown size.
constexpr int kStreamingLevelMax = 19;

size_t Checked(size_t outcome) {
  CHECK(!ZSTD_isError(outcome)) << ZSTD_getErrorName(outcome);
  return outcome;
}

class ZstdEncoder final : public Encoder {
 public:
  explicit ZstdEncoder(int level) : context_(ZSTD_createCCtx()), level_(level) {
    CHECK(context_ != nullptr) << "no memory for zstd";
  }
  ~ZstdEncoder() override { ZSTD_freeCCtx(context_); }

  void Append(std::string_view bytes, bool is_last, std::string* out) override {
    if (!std::exchange(has_begun_, true)) {
      const int level = is_last ? level_ : std::min(level_, kStreamingLevelMax);
      Checked(ZSTD_CCtx_setParameter(context_, ZSTD_c_compressionLevel, level));
    }
    ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
    size_t unflushed = 0;
    do {
      const size_t begin = out->size();
      out->resize(begin + unflushed + ZSTD_compressBound(in.size - in.pos));
      ZSTD_outBuffer to{out->data() + begin, out->size() - begin, 0};
      unflushed =
          Checked(ZSTD_compressStream2(context_, &to, &in, is_last ? ZSTD_e_end : ZSTD_e_continue));
      out->resize(begin + to.pos);
    } while (in.pos < in.size || (is_last && unflushed > 0));
  }

 private:
  ZSTD_CCtx* const context_;
  const int level_;
  bool has_begun_ = false;
};

class ZstdDecoder final : public Decoder {
 public:
  explicit ZstdDecoder(std::string_view bytes)
      : context_(ZSTD_createDCtx()),
        in_{bytes.data(), bytes.size(), 0},
        is_portable_(bytes.starts_with(kMagic)) {
    CHECK(context_ != nullptr) << "no memory for zstd";
    Checked(ZSTD_DCtx_setParameter(context_, ZSTD_d_windowLogMax, kWindowLogMax));
  }
  ~ZstdDecoder() override { ZSTD_freeDCtx(context_); }

  Answer<std::string_view> Next() override {
    if (in_.size == 0) return NotLawful(kName, "is empty");
    while (!may_end_ || in_.pos < in_.size) {
      ZSTD_outBuffer to{piece_.data(), piece_.size(), 0};
      const size_t before = in_.pos;
      const size_t outcome = ZSTD_decompressStream(context_, &to, &in_);
      if (ZSTD_isError(outcome)) {
        return NotLawful(kName, "is spoiled: " + std::string(ZSTD_getErrorName(outcome)));
      }
      const bool has_frame_ended = outcome == 0;
      if (has_frame_ended && in_.pos < in_.size) is_portable_ = false;
      may_end_ = has_frame_ended || (may_end_ && to.pos == 0);
      if (to.pos > 0) return std::string_view(piece_.data(), to.pos);
      if (!has_frame_ended && in_.pos == before) return NotLawful(kName, "ends early");
    }
    return std::string_view();
  }

  bool is_portable() const override { return is_portable_; }

 private:
  ZSTD_DCtx* const context_;
  ZSTD_inBuffer in_;
  // Nothing was decoded since a frame ended. Kafka ignores the bare start of a further frame.
  bool may_end_ = false;
  // Some clients read the first frame only.
  bool is_portable_;
  std::array<char, kPieceBytes> piece_;
};

}  // namespace

std::unique_ptr<Encoder> MakeZstdEncoder(int level) { return std::make_unique<ZstdEncoder>(level); }

std::unique_ptr<Decoder> MakeZstdDecoder(std::string_view bytes) {
  return std::make_unique<ZstdDecoder>(bytes);
}

}  // namespace weir::codec
