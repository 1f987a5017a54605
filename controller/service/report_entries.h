// SPDX-License-Identifier: Apache-2.0
// Turns an entry of a node's health report into a finding. Pure.
#pragma once

#include <iomanip>
#include <optional>
#include <sstream>
#include <string>

#include "controller/service/findings.h"

namespace weir::service {

inline void AddFinding(Findings& findings, admin::v1::Finding::Severity severity,
                       const char* reason, const std::string& subject,
                       const std::ostringstream& message) {
  admin::v1::Finding& finding = findings.emplace_back();
  finding.set_severity(severity);
  finding.set_reason(reason);
  finding.set_subject(subject);
  finding.set_message(message.str());
}

// For text that a client chose: it can neither end its quotes nor control a terminal.
inline std::string QuotedText(const std::string& text) {
  std::ostringstream out;
  out << std::quoted(Legible(text));
  return out.str();
}

inline std::string ResourceName(const decide::PartitionName& partition) {
  return "topics/" + partition.topic + "/partitions/" + std::to_string(partition.index.value());
}

// Nothing where the partition is gone, or has another leader than the node that reported it.
template <class Entry>
std::optional<decide::PartitionName> LedPartition(const metadata::Image& image,
                                                  const node::v1::HealthReport& report,
                                                  const Entry& entry) {
  const auto topic = TopicId::FromBytes(entry.topic_id());
  if (!topic) return std::nullopt;
  const PartitionIndex index(entry.partition());
  const metadata::Partition* partition = image.partitions.Find({*topic, index});
  if (partition == nullptr || partition->leader != NodeId(report.node_id())) return std::nullopt;
  return decide::PartitionName{image.topics.Find(*topic)->name, index};
}

}  // namespace weir::service
