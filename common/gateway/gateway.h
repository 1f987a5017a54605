// SPDX-License-Identifier: Apache-2.0
// Serves the unary methods of weir.admin.v1 as JSON over HTTP (docs/reference/http-api.md). It
// knows no method by name: their descriptors say all. It authenticates and authorizes nobody, and
// passes the request's caller on to the method. One strand.
#pragma once

#include <google/protobuf/descriptor.h>

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/callback.h"
#include "common/gateway/translation.h"
#include "common/host/network.h"
#include "common/host/work.h"
#include "common/http/message.h"

namespace weir::gateway {

// GET lists the methods here. A method's path is this and its gRPC path.
inline constexpr std::string_view kApiPath = "/api";

class Gateway {
 public:
  // A call goes on when its client disconnects, so the connection limit does not bound calls.
  static constexpr size_t kCallsMax = 512;

  // `work` outlives it. Read-only, it refuses every change but a dry run.
  Gateway(host::Work& work, const host::Methods& methods, bool is_read_only);

  // For a path that begins with kApiPath.
  void Serve(http::Request request, http::Respond respond);

 private:
  struct Route {
    const google::protobuf::MethodDescriptor* descriptor = nullptr;
    host::UnaryMethod method;
    bool is_change = false;
  };
  class Call;

  void ServeOpenApi(http::Respond respond);
  http::Response ListMethods() const;
  http::Response UnknownMethod(std::string_view path) const;
  void Invoke(std::unique_ptr<Call> call, Answer<EncodedRequest> encoded);
  void Finish(std::unique_ptr<Call> call, Pieces response);
  // Runs `job` at once if its input is small, and otherwise beside the strand.
  template <class Job, class Done>
  void Translate(size_t input_bytes, Job job, Done done);

  host::Work& work_;
  const bool is_read_only_;
  // By gRPC path.
  std::map<std::string, Route, std::less<>> routes_;
  const std::shared_ptr<size_t> calls_ = std::make_shared<size_t>();
  Lifetime lifetime_;
};

}  // namespace weir::gateway
