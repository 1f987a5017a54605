// SPDX-License-Identifier: Apache-2.0
#include "common/codec/frame_reader.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "common/codec/big_endian.h"

namespace weir::codec {
namespace {

// Of the preface, what belongs to the frame.
constexpr size_t kFirst = 4;

}  // namespace

size_t FrameReader::PrefaceBytes() const {
  if (preface_size_ < sizeof(int32_t)) return sizeof(int32_t);
  return sizeof(int32_t) + std::min<size_t>(LoadBigEndian<uint32_t>(preface_.data()), kFirst);
}

size_t FrameReader::Take(std::string_view bytes) {
  if (body_ == nullptr) {
    size_t taken = 0;
    while (taken < bytes.size() && preface_size_ < PrefaceBytes()) {
      preface_[preface_size_++] = bytes[taken++];
    }
    return taken;
  }
  const std::span<char> rest = Rest();
  const size_t taken = std::min(bytes.size(), rest.size());
  if (taken > 0) std::memcpy(rest.data(), bytes.data(), taken);
  Took(taken);
  return taken;
}

std::optional<FrameReader::Preface> FrameReader::preface() const {
  if (body_ != nullptr || preface_size_ < PrefaceBytes()) return std::nullopt;
  Preface known{.bytes = LoadBigEndian<int32_t>(preface_.data()), .first = {}};
  std::copy_n(preface_.begin() + sizeof(int32_t), preface_size_ - sizeof(int32_t),
              known.first.begin());
  return known;
}

void FrameReader::Begin() {
  const auto known = preface();
  CHECK(known);
  CHECK_GE(known->bytes, 0);
  size_ = static_cast<size_t>(known->bytes);
  body_ = std::make_shared_for_overwrite<char[]>(size_);
  filled_ = preface_size_ - sizeof(int32_t);
  std::memcpy(body_.get(), preface_.data() + sizeof(int32_t), filled_);
}

std::span<char> FrameReader::Rest() {
  if (body_ == nullptr) return {};
  return {body_.get() + filled_, size_ - filled_};
}

Bytes FrameReader::TakeFrame() {
  CHECK(is_whole());
  preface_size_ = 0;
  const std::string_view view(body_.get(), size_);
  return Bytes(std::exchange(body_, nullptr), view);
}

}  // namespace weir::codec
