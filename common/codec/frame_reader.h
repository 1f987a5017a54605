// SPDX-License-Identifier: Apache-2.0
// Makes frames out of bytes as they arrive: a length, four bytes big-endian, and what it counts.
// The first four of those are known before a frame gets any memory, so that its reader can refuse
// it, or let it wait. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "common/base/bytes.h"

namespace weir::codec {

class FrameReader {
 public:
  struct Preface {
    // Of what follows the length.
    int32_t bytes = 0;
    // A shorter frame fills the beginning.
    std::array<char, 4> first{};
  };

  // Takes what belongs to the frame that is being read, and says how much that was. It takes
  // nothing once a preface is known, until Begin; and nothing more once a frame is whole, until
  // TakeFrame.
  size_t Take(std::string_view bytes);

  // The preface, while its frame has no memory.
  std::optional<Preface> preface() const;
  // What has come of a preface that is not whole.
  std::string_view beginnings() const { return {preface_.data(), preface_size_}; }
  // Gives it memory. Its length must be one that can be: 0 or more.
  void Begin();

  // Where the rest of a frame belongs, for whoever reads right into it; empty if none is begun.
  std::span<char> Rest();
  void Took(size_t bytes) { filled_ += bytes; }

  bool is_whole() const { return body_ != nullptr && filled_ == size_; }
  // Without its length. The next one may begin.
  Bytes TakeFrame();
  // Whether part of a frame has come, and not all.
  bool is_within_frame() const { return preface_size_ > 0; }

 private:
  // Eight bytes, or all of a frame that is shorter.
  size_t PrefaceBytes() const;

  std::array<char, 8> preface_{};
  size_t preface_size_ = 0;
  std::shared_ptr<char[]> body_;
  size_t size_ = 0;
  size_t filled_ = 0;
};

}  // namespace weir::codec
