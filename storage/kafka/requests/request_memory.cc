// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/request_memory.h"

namespace weir::kafka {

size_t HeapBytesOf(const Layout& layout, const void* message) {
  size_t bytes = 0;
  for (const Field& field : layout.fields) {
    const std::byte* at = static_cast<const std::byte*>(message) + field.offset;
    if (field.holder == nullptr) {
      if (field.layout != nullptr) bytes += HeapBytesOf(*field.layout, at);
      continue;
    }
    const Elements elements = field.holder->elements(at);
    bytes += elements.count * field.holder->element_bytes;
    for (size_t i = 0; field.layout != nullptr && i < elements.count; ++i) {
      bytes += HeapBytesOf(*field.layout, elements.first + i * field.holder->element_bytes);
    }
  }
  return bytes;
}

}  // namespace weir::kafka
