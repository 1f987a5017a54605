// SPDX-License-Identifier: Apache-2.0
// Keeps a partition's floor below the objects that are named while it exists. Unless it is marked
// as committed by then, they become garbage when it is destroyed. One strand.
#pragma once

#include <memory>
#include <utility>

#include "storage/features/tiering/plan/object_names.h"

namespace weir::tier {

class FloorHold {
 public:
  explicit FloorHold(std::shared_ptr<ObjectNames> names)
      : names_(std::move(names)), serial_(names_->Hold()) {}
  FloorHold(FloorHold&&) = default;
  FloorHold& operator=(FloorHold&& other) noexcept {
    std::swap(names_, other.names_);
    std::swap(serial_, other.serial_);
    std::swap(is_committed_, other.is_committed_);
    return *this;
  }
  ~FloorHold() {
    if (names_ == nullptr) return;
    names_->Release(serial_);
    if (!is_committed_) names_->AddGarbage();
  }

  Serial serial() const { return serial_; }
  void MarkCommitted() { is_committed_ = true; }

 private:
  std::shared_ptr<ObjectNames> names_;
  Serial serial_;
  bool is_committed_ = false;
};

}  // namespace weir::tier
