// SPDX-License-Identifier: Apache-2.0
#include "common/gateway/gateway.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "common/api/changes.h"
#include "common/base/excerpt.h"
#include "common/edge/refusal_status.h"
#include "common/gateway/json_response.h"
#include "common/gateway/openapi.h"
#include "common/text/nearest.h"

namespace weir::gateway {
namespace {

using host::StatusCode;

constexpr std::string_view kPackagePath = "/weir.admin.v1.";
// Translating this much takes about as long as handing it to another thread.
constexpr size_t kInlineBytesMax = 512;
constexpr size_t kQuotedPathBytesMax = 120;

http::Response MethodNotAllowed(const std::string& allowed, const std::string& message) {
  http::Response response = ErrorResponse(405, message);
  response.headers.emplace_back("Allow", allowed);
  return response;
}

}  // namespace

// A request on its way through a method. A method may drop its Reply, which means kUnavailable.
class Gateway::Call {
 public:
  Call(const Route& route, http::Request request, http::Respond respond,
       std::shared_ptr<size_t> calls)
      : route_(route),
        request_(std::move(request)),
        respond_(std::move(respond)),
        calls_(std::move(calls)) {
    ++*calls_;
  }
  ~Call() {
    --*calls_;
    if (respond_) Respond(ErrorResponse({StatusCode::kUnavailable, "the call was abandoned"}));
  }
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  const Route& route() const { return route_; }
  const http::Request& request() const { return request_; }
  void Respond(http::Response response) { std::exchange(respond_, nullptr)(std::move(response)); }

 private:
  const Route& route_;
  const http::Request request_;
  http::Respond respond_;
  const std::shared_ptr<size_t> calls_;
};

Gateway::Gateway(host::Work& work, const host::Methods& methods, bool is_read_only)
    : work_(work), is_read_only_(is_read_only) {
  for (const auto& [path, method] : methods) {
    const auto* unary = std::get_if<host::UnaryMethod>(&method);
    const auto* descriptor = api::FindMethod(path);
    if (unary == nullptr || descriptor == nullptr || !path.starts_with(kPackagePath)) continue;
    routes_[path] = {descriptor, *unary, api::IsChange(*descriptor)};
  }
}

template <class Job, class Done>
void Gateway::Translate(size_t input_bytes, Job job, Done done) {
  if (input_bytes <= kInlineBytesMax) return done(job());
  auto result = std::make_shared<std::optional<std::invoke_result_t<Job&>>>();
  work_.Run(
      [result, job = std::move(job)]() mutable { result->emplace(job()); },
      lifetime_.Bind([result, done = std::move(done)]() mutable { done(*std::move(*result)); }));
}

void Gateway::Serve(http::Request request, http::Respond respond) {
  const std::string_view path = std::string_view(request.path).substr(kApiPath.size());
  const bool is_get = request.method == "GET";
  if (path.empty() || path == "/") {
    return respond(is_get ? ListMethods() : MethodNotAllowed("GET, HEAD", "use GET"));
  }
  if (path == "/openapi.json" && is_get) return ServeOpenApi(std::move(respond));
  const auto found = routes_.find(path);
  if (found == routes_.end()) return respond(UnknownMethod(path));
  const Route& route = found->second;
  if (request.method != "POST" && route.is_change) {
    return respond(
        MethodNotAllowed("POST", route.descriptor->name() + " changes something: use POST"));
  }
  if (request.method != "POST" && !is_get) {
    return respond(MethodNotAllowed("GET, HEAD, POST", "use GET or POST"));
  }
  if (*calls_ >= kCallsMax) {
    return respond(ErrorResponse(503, "too many calls are in progress; try again"));
  }
  const size_t input_bytes = request.query.size() + request.body.size();
  auto encode = [method = route.descriptor, request] { return EncodeRequest(*method, request); };
  auto call = std::make_unique<Call>(route, std::move(request), std::move(respond), calls_);
  Translate(input_bytes, std::move(encode),
            [this, call = std::move(call)](Answer<EncodedRequest> encoded) mutable {
              Invoke(std::move(call), std::move(encoded));
            });
}

void Gateway::Invoke(std::unique_ptr<Call> call, Answer<EncodedRequest> encoded) {
  if (!encoded) return call->Respond(ErrorResponse(edge::ToStatus(encoded.error())));
  const Route& route = call->route();
  if (route.is_change && is_read_only_ && !encoded->is_dry_run) {
    return call->Respond(ErrorResponse(edge::StatusOf(
        StatusCode::kPermissionDenied, "CONSOLE_READ_ONLY",
        "this console is read-only (--console_read_only); make the change with the weir command")));
  }
  if (!route.is_change && call->request().is_cancelled()) return;
  const host::Caller caller = call->request().caller;
  route.method(caller, std::move(encoded->message),
               lifetime_.Bind([this, call = std::move(call)](host::CallStatus status,
                                                             Pieces response) mutable {
                 if (!status.ok())
                   return std::exchange(call, nullptr)->Respond(ErrorResponse(status));
                 Finish(std::move(call), std::move(response));
               }));
}

void Gateway::Finish(std::unique_ptr<Call> call, Pieces response) {
  if (call->request().is_cancelled()) return;
  const size_t input_bytes = SizeOf(response);
  auto decode = [method = call->route().descriptor, is_get = call->request().method == "GET",
                 response = std::move(response)] {
    return DecodeResponse(*method, Join(response), is_get);
  };
  Translate(input_bytes, std::move(decode), [call = std::move(call)](http::Response decoded) {
    call->Respond(std::move(decoded));
  });
}

void Gateway::ServeOpenApi(http::Respond respond) {
  std::vector<const google::protobuf::MethodDescriptor*> methods;
  for (const auto& [path, route] : routes_) methods.push_back(route.descriptor);
  Translate(SIZE_MAX, [methods] { return JsonResponse(OpenApiOf(methods)); }, std::move(respond));
}

http::Response Gateway::ListMethods() const {
  nlohmann::json methods = nlohmann::json::array();
  for (const auto& [path, route] : routes_) {
    methods.push_back({{"name", path.substr(1)},
                       {"changes", route.is_change},
                       {"request", route.descriptor->input_type()->full_name()},
                       {"response", route.descriptor->output_type()->full_name()}});
  }
  return JsonResponse(nlohmann::json{{"methods", std::move(methods)}}.dump());
}

// It compares the method's own name, since people also leave out or mistake the service.
http::Response Gateway::UnknownMethod(std::string_view path) const {
  std::vector<std::string> names;
  for (const auto& [known, route] : routes_) names.push_back(route.descriptor->name());
  if (path.ends_with('/')) path.remove_suffix(1);
  const std::optional<std::string> nearest =
      Nearest(Excerpt(path.substr(path.find_last_of("/.") + 1), kQuotedPathBytesMax), names);
  std::string hint = "GET /api lists the methods";
  for (const auto& [known, route] : routes_) {
    if (route.descriptor->name() == nearest) hint = "did you mean " + known.substr(1) + "?";
  }
  return ErrorResponse(edge::StatusOf(
      StatusCode::kNotFound, "UNKNOWN_METHOD",
      "there is no method at /api" + Excerpt(path, kQuotedPathBytesMax) + "; " + hint));
}

}  // namespace weir::gateway
