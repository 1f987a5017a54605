// SPDX-License-Identifier: Apache-2.0
// RFC 1952. Several members one behind the other are one stream, as gunzip and Java have it.
// Like them, the decoder ignores trailing bytes that are no member.
#include <glog/logging.h>
#include <zlib.h>

#include <array>
#include <limits>

#include "common/codec/compression_formats.h"

namespace weir::codec {
namespace {

constexpr std::string_view kName = "gzip";
// The largest window, and the framing of gzip instead of zlib's own.
constexpr int kWindowBits = 15 + 16;
constexpr int kMemoryLevel = 8;
// The two bytes of the format and that of its only method, deflate. A byte of flags follows.
constexpr std::string_view kMagic = "\x1f\x8b\x08";
constexpr char kKnownFlags = 0x1f;
// A header, an empty block and a trailer.
constexpr size_t kMemberBytesMin = 20;

// Not const: zlib's interface is older than the word, and never writes there.
Bytef* Input(std::string_view bytes) {
  return reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
}

class GzipEncoder final : public Encoder {
 public:
  explicit GzipEncoder(int level) {
    CHECK_EQ(
        deflateInit2(&stream_, level, Z_DEFLATED, kWindowBits, kMemoryLevel, Z_DEFAULT_STRATEGY),
        Z_OK);
  }
  ~GzipEncoder() override { deflateEnd(&stream_); }

  void Append(std::string_view bytes, bool is_last, std::string* out) override {
    CHECK_LE(bytes.size(), std::numeric_limits<uInt>::max());
    stream_.next_in = Input(bytes);
    stream_.avail_in = static_cast<uInt>(bytes.size());
    do {
      stream_.next_out = reinterpret_cast<Bytef*>(piece_.data());
      stream_.avail_out = kPieceBytes;
      CHECK_NE(deflate(&stream_, is_last ? Z_FINISH : Z_NO_FLUSH), Z_STREAM_ERROR);
      out->append(piece_.data(), kPieceBytes - stream_.avail_out);
    } while (stream_.avail_out == 0);
  }

 private:
  z_stream stream_{};
  std::array<char, kPieceBytes> piece_;
};

class GzipDecoder final : public Decoder {
 public:
  explicit GzipDecoder(std::string_view bytes) : rest_(bytes) {
    CHECK_LE(bytes.size(), std::numeric_limits<uInt>::max());
    CHECK_EQ(inflateInit2(&stream_, kWindowBits), Z_OK);
    BeginMember();
  }
  ~GzipDecoder() override { inflateEnd(&stream_); }

  Answer<std::string_view> Next() override {
    stream_.next_out = reinterpret_cast<Bytef*>(piece_.data());
    stream_.avail_out = kPieceBytes;
    while (!has_ended_ && stream_.avail_out > 0) {
      const int outcome = Inflate(patched_rest_.empty() ? rest_ : patched_rest_);
      if (outcome == Z_STREAM_END) {
        EndMember();
      } else if (outcome != Z_OK) {
        return Malformed(outcome);
      }
    }
    return std::string_view(piece_.data(), kPieceBytes - stream_.avail_out);
  }

  bool is_portable() const override { return is_portable_; }

 private:
  // Java ignores the reserved flags. zlib rejects them, so it gets a copy without them.
  void BeginMember() {
    if (rest_.size() <= kMagic.size() || (rest_[kMagic.size()] & ~kKnownFlags) == 0) return;
    is_portable_ = false;
    rest_.remove_prefix(rest_.copy(patched_.data(), patched_.size()));
    patched_.back() &= kKnownFlags;
    patched_rest_ = {patched_.data(), patched_.size()};
  }

  // librdkafka reads the first member only.
  void EndMember() {
    if (!rest_.empty()) is_portable_ = false;
    has_ended_ = rest_.size() < kMemberBytesMin || !rest_.starts_with(kMagic);
    if (has_ended_) return;
    CHECK_EQ(inflateReset(&stream_), Z_OK);
    BeginMember();
  }

  int Inflate(std::string_view& input) {
    stream_.next_in = Input(input);
    stream_.avail_in = static_cast<uInt>(input.size());
    const int outcome = inflate(&stream_, Z_NO_FLUSH);
    input.remove_prefix(input.size() - stream_.avail_in);
    return outcome;
  }

  std::unexpected<Refusal> Malformed(int outcome) const {
    // There is always room: a lack of progress is a lack of input.
    if (outcome == Z_BUF_ERROR) return NotLawful(kName, "ends early");
    if (outcome == Z_NEED_DICT) return NotLawful(kName, "needs a dictionary; gzip has none");
    CHECK_NE(outcome, Z_MEM_ERROR) << "no memory to inflate";
    return NotLawful(kName, stream_.msg == nullptr ? std::string("is spoiled")
                                                   : "is spoiled: " + std::string(stream_.msg));
  }

  z_stream stream_{};
  std::string_view rest_;
  // The start of a member, read before `rest_`.
  std::array<char, kMagic.size() + 1> patched_{};
  std::string_view patched_rest_;
  bool has_ended_ = false;
  bool is_portable_ = true;
  std::array<char, kPieceBytes> piece_;
};

}  // namespace

std::unique_ptr<Encoder> MakeGzipEncoder(int level) { return std::make_unique<GzipEncoder>(level); }

std::unique_ptr<Decoder> MakeGzipDecoder(std::string_view bytes) {
  return std::make_unique<GzipDecoder>(bytes);
}

}  // namespace weir::codec
