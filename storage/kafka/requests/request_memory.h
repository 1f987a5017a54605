// SPDX-License-Identifier: Apache-2.0
// The memory that one request has reserved on its shard, until it is destroyed. A request starts
// with enough for the worst case of decoding. On the strand of its connection.
#pragma once

#include <cstddef>

#include "storage/kafka/wire/layout.h"

namespace weir::kafka {

class RequestMemory {
 public:
  virtual ~RequestMemory() = default;
  // The request waits, and keeps only `bytes`. They move to the budget for waiting requests. False:
  // that budget is used up; the reservation stays where it is, and shrinks to `bytes`.
  virtual bool Park(size_t bytes) = 0;
};

// What the arrays and nullable structs of a decoded message take on the heap.
size_t HeapBytesOf(const Layout& layout, const void* message);

}  // namespace weir::kafka
