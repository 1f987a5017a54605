// SPDX-License-Identifier: Apache-2.0
// Reads numbers and runs off the front of bytes that it does not own. Reading past the end fails,
// and from then on everything does: a caller may read a whole structure and ask `failed` once.
#pragma once

#include <optional>
#include <string_view>

#include "common/codec/big_endian.h"
#include "common/codec/varint.h"

namespace weir::codec {

class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest_(bytes) {}

  // Zero after a failure.
  template <std::integral T>
  T Fixed() {
    if (failed_ || rest_.size() < sizeof(T)) return Failed<T>();
    T value = LoadBigEndian<T>(rest_.data());
    rest_.remove_prefix(sizeof(T));
    return value;
  }
  int32_t Varint() { return Variable(TakeVarint); }
  int64_t Varlong() { return Variable(TakeVarlong); }
  // Empty after a failure.
  std::string_view Run(size_t size) {
    if (failed_ || rest_.size() < size) return Failed<std::string_view>();
    std::string_view run = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return run;
  }
  // A varint length and that many bytes; the length -1 is null, any other below zero a failure.
  [[gnu::always_inline]] std::optional<std::string_view> NullableRun() {
    int32_t length = Varint();
    if (failed_ || length == -1) return std::nullopt;
    if (length < 0) return Failed<std::optional<std::string_view>>();
    return Run(static_cast<size_t>(length));
  }

  bool failed() const { return failed_; }
  std::string_view rest() const { return rest_; }

 private:
  // Each record that is appended has six of them. `take` gets a copy of what is left, so that the
  // reader itself can stay in registers.
  template <class T>
  [[gnu::always_inline]] T Variable(std::optional<T> (*take)(std::string_view*)) {
    if (failed_) return 0;
    if (auto value = TakeShortVarint(&rest_)) return *value;
    std::string_view rest = rest_;
    const std::optional<T> value = take(&rest);
    rest_ = rest;
    return value ? *value : Failed<T>();
  }
  template <class T>
  T Failed() {
    failed_ = true;
    return T{};
  }

  std::string_view rest_;
  bool failed_ = false;
};

}  // namespace weir::codec
