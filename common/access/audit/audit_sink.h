// SPDX-License-Identifier: Apache-2.0
// Where the audit entries of all threads of a process go.
#pragma once

#include <string>
#include <vector>

#include "common/access/audit/audit_log.h"

namespace weir::access {

// Which events are written.
struct AuditEvents {
  bool logins = false;
  bool denials = false;
  bool changes = false;
  bool grants = false;
  bool operator==(const AuditEvents&) const = default;
};

struct AuditBatch {
  // One JSON object each, without a line end.
  std::vector<std::string> lines;
  // Since the thread's previous batch.
  AuditCounts counts;
};

class AuditSink {
 public:
  virtual ~AuditSink() = default;

  // These never change, and can be read from any strand.
  virtual const AuditEvents& events() const = 0;
  // Such as "node-1".
  virtual const std::string& process_name() const = 0;

  // From any strand.
  virtual void Write(AuditBatch batch) = 0;
};

}  // namespace weir::access
