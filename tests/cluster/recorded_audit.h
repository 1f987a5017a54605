// SPDX-License-Identifier: Apache-2.0
// The audit log of all processes of a simulated cluster, in memory.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "common/access/audit/audit_sink.h"

namespace weir::cluster {

class RecordedAudit final : public access::AuditSink {
 public:
  const access::AuditEvents& events() const override { return events_; }
  const std::string& process_name() const override { return name_; }
  void Write(access::AuditBatch batch) override {
    lines.insert(lines.end(), batch.lines.begin(), batch.lines.end());
  }
  // The lines that contain all of `parts`.
  std::vector<std::string> LinesWith(const std::vector<std::string>& parts) const {
    std::vector<std::string> found;
    for (const std::string& line : lines) {
      auto is_there = [&](const std::string& part) { return line.contains(part); };
      if (std::ranges::all_of(parts, is_there)) found.push_back(line);
    }
    return found;
  }

  std::vector<std::string> lines;

 private:
  const access::AuditEvents events_{.logins = true, .denials = true, .changes = true};
  const std::string name_ = "simulated";
};

}  // namespace weir::cluster
