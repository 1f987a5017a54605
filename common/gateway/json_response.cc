// SPDX-License-Identifier: Apache-2.0
#include "common/gateway/json_response.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "common/edge/refusal_status.h"

namespace weir::gateway {
namespace {

using host::StatusCode;

struct ErrorKind {
  StatusCode code;
  std::string_view name;
  int http_status;
};

// A search by code or by status takes the first match.
constexpr auto kErrorKinds = std::to_array<ErrorKind>({
    {StatusCode::kUnknown, "unknown", 500},
    {StatusCode::kCancelled, "canceled", 499},
    {StatusCode::kInvalidArgument, "invalid_argument", 400},
    {StatusCode::kDeadlineExceeded, "deadline_exceeded", 504},
    {StatusCode::kNotFound, "not_found", 404},
    {StatusCode::kAlreadyExists, "already_exists", 409},
    {StatusCode::kPermissionDenied, "permission_denied", 403},
    {StatusCode::kResourceExhausted, "resource_exhausted", 429},
    {StatusCode::kFailedPrecondition, "failed_precondition", 400},
    {StatusCode::kAborted, "aborted", 409},
    {StatusCode::kOutOfRange, "out_of_range", 400},
    {StatusCode::kUnimplemented, "unimplemented", 501},
    {StatusCode::kInternal, "internal", 500},
    {StatusCode::kUnavailable, "unavailable", 503},
    {StatusCode::kDataLoss, "data_loss", 500},
    {StatusCode::kUnauthenticated, "unauthenticated", 401},
    {StatusCode::kInvalidArgument, "invalid_argument", 405},
    {StatusCode::kInvalidArgument, "invalid_argument", 415},
    {StatusCode::kResourceExhausted, "resource_exhausted", 413},
    {StatusCode::kResourceExhausted, "resource_exhausted", 431},
});

template <class Key>
const ErrorKind& KindWith(Key ErrorKind::* field, Key key) {
  const auto* found = std::ranges::find(kErrorKinds, key, field);
  return found == kErrorKinds.end() ? kErrorKinds.front() : *found;
}

http::Response ErrorOfKind(const ErrorKind& kind, std::string message, const edge::Reason& reason) {
  const nlohmann::json error = {{"code", kind.name},
                                {"message", std::move(message)},
                                {"reason", reason.reason},
                                {"metadata", reason.hints}};
  // A message may quote a name that is not UTF-8.
  http::Response response =
      JsonResponse(error.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
  response.status = kind.http_status;
  return response;
}

}  // namespace

http::Response JsonResponse(std::string json) {
  json += '\n';
  return {.body = Bytes::FromString(std::move(json)), .type = "application/json"};
}

http::Response ErrorResponse(const host::CallStatus& status) {
  return ErrorOfKind(KindWith(&ErrorKind::code, status.code), status.message,
                     edge::ReasonOf(status));
}

http::Response ErrorResponse(int http_status, std::string message) {
  ErrorKind kind = KindWith(&ErrorKind::http_status, http_status);
  kind.http_status = http_status;
  return ErrorOfKind(kind, std::move(message), {});
}

}  // namespace weir::gateway
