// SPDX-License-Identifier: Apache-2.0
// Building blocks for a ClientRule, which finds out from a request what its caller needs.
#pragma once

#include <google/protobuf/message_lite.h>

#include <string_view>

#include "common/access/grpc/rules/requirement.h"
#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/codec/message.h"

namespace weir::access::rules {

inline std::unexpected<Refusal> Malformed(const google::protobuf::MessageLite& request) {
  return Refuse(ErrorCode::kInvalidRequest, "the request is no valid " + request.GetTypeName());
}

// Parses a Request, and returns `rule(request)`.
template <class Request, class Rule>
Answer<Requirements> Parsed(const Bytes& bytes, Rule rule) {
  Request request;
  if (!codec::ParseMessage(bytes.view(), &request)) return Malformed(request);
  return rule(request);
}

// A name without its prefix is authorized as it stands. The method then refuses it, and explains.
inline security::Resource ResourceNamed(security::ResourceType type, std::string_view name) {
  const std::string_view prefix = type == security::ResourceType::kTopic   ? "topics/"
                                  : type == security::ResourceType::kGroup ? "groups/"
                                                                           : "transactions/";
  return {type, name.starts_with(prefix) ? name.substr(prefix.size()) : name};
}

template <class Request>
Answer<Requirements> ByName(const Bytes& bytes, security::ResourceType type,
                            security::Operation operation) {
  return Parsed<Request>(bytes, [&](const Request& request) {
    return Requirements{Requirement::On(ResourceNamed(type, request.name()), operation)};
  });
}

}  // namespace weir::access::rules
