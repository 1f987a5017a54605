// SPDX-License-Identifier: Apache-2.0
// Translates an HTTP request into the request of a gRPC method, and the method's response back.
// Pure, so that large messages can be translated on any thread.
#pragma once

#include <google/protobuf/descriptor.h>

#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/http/message.h"

namespace weir::gateway {

struct EncodedRequest {
  Bytes message;
  bool is_dry_run = false;
};

// From the query of a GET, or from the body of a POST.
Answer<EncodedRequest> EncodeRequest(const google::protobuf::MethodDescriptor& method,
                                     const http::Request& request);

// JSON. For a GET, a message whose only field is `bytes data` becomes an attachment.
http::Response DecodeResponse(const google::protobuf::MethodDescriptor& method,
                              const Bytes& message, bool is_get);

}  // namespace weir::gateway
