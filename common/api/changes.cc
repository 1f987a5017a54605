// SPDX-License-Identifier: Apache-2.0
#include "common/api/changes.h"

#include <algorithm>
#include <string>

namespace weir::api {
namespace {

namespace protobuf = google::protobuf;

// CheckMirror changes nothing, but it carries secrets and makes a node connect to any address.
constexpr std::string_view kOtherChanges[] = {
    "weir.admin.v1.Mirrors.CheckMirror", "weir.admin.v1.Processes.SetLogLevel",
    "weir.log.v1.Log.DeleteRecords", "weir.raft.v1.Birth.Found"};

// They change a queue, but as the everyday work of its consumers, like Fetch and OffsetCommit.
constexpr std::string_view kUnauditedChanges[] = {"weir.admin.v1.Queues.ReceiveRecords",
                                                  "weir.admin.v1.Queues.AcknowledgeRecords"};

}  // namespace

const protobuf::MethodDescriptor* FindMethod(std::string_view path) {
  if (!path.starts_with('/')) return nullptr;
  std::string name(path.substr(1));
  std::ranges::replace(name, '/', '.');
  return protobuf::DescriptorPool::generated_pool()->FindMethodByName(name);
}

bool IsChange(const protobuf::MethodDescriptor& method) {
  return IsAuditedChange(method) || std::ranges::count(kUnauditedChanges, method.full_name()) > 0;
}

bool IsAuditedChange(const protobuf::MethodDescriptor& method) {
  if (std::ranges::count(kOtherChanges, method.full_name()) > 0) return true;
  // A node audits the internal calls that it makes for a client.
  if (!method.full_name().starts_with("weir.admin.")) return false;
  return method.input_type()->FindFieldByName("request_id") != nullptr ||
         method.input_type()->FindFieldByName("validate_only") != nullptr;
}

bool IsDryRun(const protobuf::Message& request) {
  const auto* field = request.GetDescriptor()->FindFieldByName("validate_only");
  return field != nullptr && request.GetReflection()->GetBool(request, field);
}

}  // namespace weir::api
