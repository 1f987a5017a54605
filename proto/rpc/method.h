// SPDX-License-Identifier: Apache-2.0
// A gRPC method with the types of its messages. Each service of a .proto file is a struct in its
// .pb.h, with one of these for each method: admin::v1::Topics::kCreateTopic.
#pragma once

#include <string>
#include <string_view>

namespace weir::rpc {

// It converts to its name, which is all that the network needs.
struct MethodName {
  // "/package.Service/Method".
  const char* name;

  constexpr operator std::string_view() const { return name; }
  operator std::string() const { return name; }
  constexpr bool operator==(std::string_view other) const { return other == name; }
};

template <class Request, class Response>
struct Method : MethodName {};

// One side sends several messages, or both do.
template <class Request, class Response>
struct StreamMethod : MethodName {};

}  // namespace weir::rpc
