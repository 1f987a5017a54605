// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/wire/output.h"

#include <glog/logging.h>

#include "common/codec/varint.h"

namespace weir::kafka {

char* Output::Put(size_t size) {
  size_t at = own_bytes_;
  own_bytes_ += size;
  if (room_ == nullptr) return nullptr;
  CHECK_LE(own_bytes_, room_bytes_) << "more is written than was counted";
  return room_.get() + at;
}

void Output::PutRun(std::string_view run) {
  char* to = Put(run.size());
  if (to != nullptr && !run.empty()) std::memcpy(to, run.data(), run.size());
}

void Output::PutVarint(uint32_t value) {
  char bytes[codec::kVarintBytesMax];
  PutRun({bytes, codec::WriteUnsignedVarint(value, bytes)});
}

void Output::PutShared(const Pieces& pieces) {
  shared_bytes_ += weir::SizeOf(pieces);
  if (room_ == nullptr) return;
  Cut();
  for (const Bytes& piece : pieces) {
    if (!piece.empty()) pieces_.push_back(piece);
  }
}

void Output::Cut() {
  if (cut_ == own_bytes_) return;
  pieces_.emplace_back(room_, std::string_view(room_.get() + cut_, own_bytes_ - cut_));
  cut_ = own_bytes_;
}

Pieces Output::Take() && {
  CHECK_EQ(own_bytes_, room_bytes_) << "less is written than was counted";
  Cut();
  return std::move(pieces_);
}

}  // namespace weir::kafka
