// SPDX-License-Identifier: Apache-2.0
#include "controller/service/node_reports.h"

#include <string>

namespace weir::service {
namespace {

constexpr uint32_t kShardsMax = 1024;
constexpr size_t kReportBytesMax = 64 << 10;

template <class Reports>
auto Unexpired(Reports& reports, Instant now) {
  std::erase_if(reports,
                [now](const auto& each) { return each.second.at + NodeReports::kLifetime <= now; });
  std::vector<decltype(reports.begin()->second.report)> current;
  current.reserve(reports.size());
  for (const auto& [key, received] : reports) current.push_back(received.report);
  return current;
}

}  // namespace

Answer<void> NodeReports::Put(node::v1::HealthReport report, Instant now) {
  if (report.shard() >= kShardsMax || report.ByteSizeLong() > kReportBytesMax) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a health report has at most " + std::to_string(kReportBytesMax) +
                      " bytes, and a shard below " + std::to_string(kShardsMax));
  }
  const std::pair key(NodeId(report.node_id()), report.shard());
  reports_.insert_or_assign(key, Received<node::v1::HealthReport>{std::move(report), now});
  return {};
}

Answer<void> NodeReports::Put(node::v1::SecurityReport report, Instant now) {
  if (report.ByteSizeLong() > kReportBytesMax) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a security report has at most " + std::to_string(kReportBytesMax) + " bytes");
  }
  const std::pair key(report.is_controller(), report.id());
  security_.insert_or_assign(key, Received<node::v1::SecurityReport>{std::move(report), now});
  return {};
}

std::vector<node::v1::HealthReport> NodeReports::Current(Instant now) {
  return Unexpired(reports_, now);
}

std::vector<node::v1::SecurityReport> NodeReports::CurrentSecurity(Instant now) {
  return Unexpired(security_, now);
}

}  // namespace weir::service
