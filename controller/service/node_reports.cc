// SPDX-License-Identifier: Apache-2.0
#include "controller/service/node_reports.h"

#include <string>

namespace weir::service {
namespace {

constexpr uint32_t kShardsMax = 1024;
constexpr size_t kReportBytesMax = 64 << 10;

}  // namespace

Answer<void> NodeReports::Put(node::v1::HealthReport report, Instant now) {
  if (report.shard() >= kShardsMax || report.ByteSizeLong() > kReportBytesMax) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a health report has at most " + std::to_string(kReportBytesMax) +
                      " bytes, and a shard below " + std::to_string(kShardsMax));
  }
  const std::pair key(NodeId(report.node_id()), report.shard());
  reports_.insert_or_assign(key, Received{std::move(report), now});
  return {};
}

std::vector<node::v1::HealthReport> NodeReports::Current(Instant now) {
  std::erase_if(reports_, [now](const auto& each) { return each.second.at + kLifetime <= now; });
  std::vector<node::v1::HealthReport> current;
  for (const auto& [key, received] : reports_) current.push_back(received.report);
  return current;
}

}  // namespace weir::service
