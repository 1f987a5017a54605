// SPDX-License-Identifier: Apache-2.0
#include "common/access/process/audit_writer.h"

#include <glog/logging.h>

#include <utility>

#include "common/access/process/audit_topic.h"

namespace weir::access {

AuditWriter::AuditWriter(host::Host host, const ProcessSettings& settings,
                         std::function<const metadata::Image&()> image)
    : host_(host), settings_(settings), name_(settings.name()) {
  if (!settings.audit.path.empty()) {
    AuditFile& file = file_.emplace(host.strand, settings.audit.path);
    for_file_.emplace(host, name_, "the audit log " + settings.audit.path,
                      std::bind_front(&AuditFile::Append, &file));
  }
  if (!settings.audit.topic.empty()) {
    for_topic_.emplace(host, name_, "the audit topic " + settings.audit.topic,
                       [this, image = std::move(image)](const auto& lines, auto done) {
                         AppendToAuditTopic(host_, image(), settings_, lines, std::move(done));
                       });
  }
}

AuditWriter::~AuditWriter() {
  if (file_ && for_file_) file_->Close(for_file_->TakeWaiting());
  const size_t unsent = for_topic_ ? for_topic_->TakeWaiting().size() : 0;
  LOG_IF(WARNING, unsent > 0) << unsent << " audit lines did not reach the topic before the stop";
}

void AuditWriter::Write(AuditBatch batch) {
  host_.strand.Post([this, batch = std::move(batch)] {
    counts_ += batch.counts;
    if (for_file_) for_file_->Add(batch.lines);
    if (for_topic_) for_topic_->Add(batch.lines);
  });
}

AuditCounts AuditWriter::counts() const {
  AuditCounts counts = counts_;
  if (for_file_) counts.dropped += for_file_->dropped();
  if (for_topic_) counts.dropped += for_topic_->dropped();
  return counts;
}

std::string AuditWriter::failure() const {
  if (for_file_ && !for_file_->failure().empty()) return for_file_->failure();
  return for_topic_ ? for_topic_->failure() : "";
}

}  // namespace weir::access
