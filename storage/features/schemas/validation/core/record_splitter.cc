// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/validation/core/record_splitter.h"

#include <algorithm>
#include <utility>

#include "common/codec/varint.h"

namespace weir::registry {
namespace {

[[gnu::always_inline]] inline std::optional<int32_t> TakeNumber(std::string_view& bytes) {
  if (const auto number = codec::TakeShortVarint(&bytes)) return number;
  return codec::TakeVarint(&bytes);
}

// Takes a length and that many bytes. The length -1 means null.
[[gnu::always_inline]] inline bool TakeField(std::string_view& bytes,
                                             std::optional<std::string_view>& field) {
  const std::optional<int32_t> length = TakeNumber(bytes);
  if (!length || *length < -1 || *length > std::ssize(bytes)) return false;
  field.reset();
  if (*length == -1) return true;
  field.emplace(bytes.data(), static_cast<size_t>(*length));
  bytes.remove_prefix(static_cast<size_t>(*length));
  return true;
}

// The attributes, the timestamp delta and the offset delta.
[[gnu::always_inline]] inline bool SkipRecordPrefix(std::string_view& bytes) {
  if (bytes.empty()) return false;
  bytes.remove_prefix(1);
  return (codec::TakeShortVarint(&bytes) || codec::TakeVarlong(&bytes)) && TakeNumber(bytes);
}

}  // namespace

const SplitRecord* RecordSplitter::Next() {
  if (piece_.empty() || failure_ != Failure::kNone) return nullptr;
  if (is_collecting_) return Collect();
  std::string_view rest = piece_;
  std::optional<std::string_view> whole;
  if (TakeField(rest, whole) && whole) {
    piece_ = rest;
    return Parse(*whole);
  }
  is_collecting_ = true;
  collected_.clear();
  length_.reset();
  return Collect();
}

const SplitRecord* RecordSplitter::Collect() {
  while (!length_ && !piece_.empty() && failure_ == Failure::kNone) CollectLength();
  if (!length_) return nullptr;
  const size_t taken = std::min(piece_.size(), *length_ - collected_.size());
  collected_.append(piece_.substr(0, taken));
  piece_.remove_prefix(taken);
  if (collected_.size() < *length_) return nullptr;
  is_collecting_ = false;
  return Parse(collected_);
}

void RecordSplitter::CollectLength() {
  collected_ += piece_.front();
  piece_.remove_prefix(1);
  std::string_view bytes = collected_;
  const std::optional<int32_t> length = codec::TakeVarint(&bytes);
  if (!length && collected_.size() < codec::kVarintBytesMax) return;
  if (!length || *length < 0) {
    failure_ = Failure::kMalformed;
  } else if (std::cmp_greater(*length, bytes_max_)) {
    failure_ = Failure::kTooLarge;
  } else {
    length_ = static_cast<size_t>(*length);
    collected_.clear();
    // A string that grows would double its capacity.
    if (*length_ > collected_.capacity()) std::string().swap(collected_);
    collected_.reserve(*length_);
  }
}

const SplitRecord* RecordSplitter::Parse(std::string_view bytes) {
  record_.bytes = bytes.size();
  if (SkipRecordPrefix(bytes) && TakeField(bytes, record_.key) && TakeField(bytes, record_.value) &&
      ParseHeaders(bytes) && bytes.empty()) {
    return &record_;
  }
  failure_ = Failure::kMalformed;
  return nullptr;
}

bool RecordSplitter::ParseHeaders(std::string_view& bytes) {
  record_.id_headers = {};
  const int32_t count = TakeNumber(bytes).value_or(-1);
  std::optional<std::string_view> key;
  std::optional<std::string_view> value;
  for (int32_t i = 0; i < count; ++i) {
    if (!TakeField(bytes, key) || !key || !TakeField(bytes, value)) return false;
    if (*key == schema::kKeyIdHeader) record_.id_headers[0] = {*key, value};
    if (*key == schema::kValueIdHeader) record_.id_headers[1] = {*key, value};
  }
  return count >= 0;
}

}  // namespace weir::registry
