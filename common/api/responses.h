// SPDX-License-Identifier: Apache-2.0
// What the responses of all admin services have in common: valid text, and pages of a bounded size.
#pragma once

#include <google/protobuf/stubs/common.h>

#include <algorithm>
#include <string>

namespace weir::api {

// What a client has called itself need not be UTF-8, and a string of Protobuf must.
inline std::string AsText(std::string bytes) {
  if (google::protobuf::internal::IsStructurallyValidUTF8(bytes)) return bytes;
  std::ranges::replace_if(bytes, [](unsigned char c) { return c > 127; }, '?');
  return bytes;
}

inline constexpr int kPageSizeMax = 1000;

template <class Request>
int PageSizeOf(const Request& request) {
  return request.page_size() <= 0 ? 100 : std::min(request.page_size(), kPageSizeMax);
}

}  // namespace weir::api
