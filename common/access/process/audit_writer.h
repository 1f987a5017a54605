// SPDX-License-Identifier: Apache-2.0
// The audit sink of a real process: it adds up the threads' counts, and queues their lines for the
// file and the topic. On the process's first strand, except for AuditSink's methods.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/access/audit/audit_queue.h"
#include "common/access/audit/audit_sink.h"
#include "common/access/process/audit_file.h"
#include "common/access/process/process_settings.h"
#include "common/metadata/image.h"

namespace weir::access {

class AuditWriter final : public AuditSink {
 public:
  // `settings` outlive it.
  AuditWriter(host::Host host, const ProcessSettings& settings,
              std::function<const metadata::Image&()> image);
  // After the strand has stopped. Writes to the file what still waits for it.
  ~AuditWriter() override;

  const AuditEvents& events() const override { return settings_.audit.events; }
  const std::string& process_name() const override { return name_; }
  void Write(AuditBatch batch) override;

  AuditCounts counts() const;
  // Why the file or the topic is not being written; empty if both are.
  std::string failure() const;

 private:
  host::Host host_;
  const ProcessSettings& settings_;
  const std::string name_;
  AuditCounts counts_;
  std::optional<AuditFile> file_;
  std::optional<AuditQueue> for_file_;
  std::optional<AuditQueue> for_topic_;
};

}  // namespace weir::access
