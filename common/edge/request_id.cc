// SPDX-License-Identifier: Apache-2.0
#include "common/edge/request_id.h"

#include <glog/logging.h>
#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <utility>
#include <variant>

#include "common/base/strings.h"
#include "common/edge/refusal_status.h"

namespace weir::edge {
namespace {

namespace protobuf = google::protobuf;
using Wire = protobuf::internal::WireFormatLite;

constexpr size_t kShownBytesMax = 64;

// Null where its request has none.
const protobuf::FieldDescriptor* IdFieldOf(std::string method) {
  std::ranges::replace(method, '/', '.');
  const auto* declared =
      protobuf::DescriptorPool::generated_pool()->FindMethodByName(method.substr(1));
  return declared ? declared->input_type()->FindFieldByName("request_id") : nullptr;
}

std::string IdIn(const Bytes& request, const protobuf::FieldDescriptor& field) {
  protobuf::io::CodedInputStream in(reinterpret_cast<const uint8_t*>(request.data()),
                                    static_cast<int>(request.size()));
  std::string id;
  while (const uint32_t tag = in.ReadTag()) {
    const bool is_id = tag == Wire::MakeTag(field.number(), Wire::WIRETYPE_LENGTH_DELIMITED);
    if (!(is_id ? Wire::ReadBytes(&in, &id) : Wire::SkipField(&in, tag))) return "";
  }
  return id;
}

// As it is where that is one word, else in hexadecimal.
std::string Shown(const std::string& id) {
  if (std::ranges::all_of(id, [](unsigned char c) { return std::isgraph(c) != 0; })) return id;
  return LowerHex(id);
}

}  // namespace

host::Reply Logged(const std::string& method, const Bytes& request, const host::Clock& clock,
                   host::Reply reply) {
  const auto* field = IdFieldOf(method);
  if (field == nullptr) return reply;
  return [name = method.substr(method.rfind('/') + 1),
          id = Shown(IdIn(request, *field).substr(0, kShownBytesMax)), &clock, began = clock.Now(),
          reply = std::move(reply)](host::CallStatus status, Pieces response) mutable {
    const std::string reason = status.ok() ? "OK" : ReasonOf(status).reason;
    // Whoever is sent on asks many times a second while there is an election.
    VLOG(reason == "NOT_ACTIVE_CONTROLLER" ? 1 : 0)
        << name << ": " << (reason.empty() ? "no answer" : reason) << " after "
        << (clock.Now() - began) / std::chrono::milliseconds(1) << " ms"
        << (id.empty() ? "" : " request_id=" + id);
    reply(std::move(status), std::move(response));
  };
}

host::Methods Logged(host::Methods methods, const host::Clock& clock) {
  for (auto& [name, method] : methods) {
    auto* unary = std::get_if<host::UnaryMethod>(&method);
    if (unary == nullptr) continue;
    *unary = [name, &clock, run = std::move(*unary)](const host::Caller& caller,
                                                     const Bytes& request, host::Reply reply) {
      run(caller, request, Logged(name, request, clock, std::move(reply)));
    };
  }
  return methods;
}

}  // namespace weir::edge
