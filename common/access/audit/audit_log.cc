// SPDX-License-Identifier: Apache-2.0
#include "common/access/audit/audit_log.h"

#include <glog/logging.h>

#include <array>
#include <chrono>
#include <utility>
#include <vector>

#include "common/access/audit/audit_entry.h"
#include "common/access/audit/audit_sink.h"
#include "common/access/audit/repeat_window.h"
#include "common/host/deadline_timer.h"

namespace weir::access {
namespace {

constexpr Duration kFlushInterval = std::chrono::milliseconds(500);
// Lines in the service's log, for each kind of event and each flush interval.
constexpr int kWarningsMax = 10;

}  // namespace

AuditCounts& AuditCounts::operator+=(const AuditCounts& other) {
  logins += other.logins;
  failed_logins += other.failed_logins;
  denials += other.denials;
  would_deny += other.would_deny;
  dropped += other.dropped;
  return *this;
}

class AuditLog::Buffer {
 public:
  // Each kind has its own bounds, so that strangers who fail to log in cannot crowd out the rest.
  enum Kind : uint8_t { kFailedLogin, kLogin, kDenial, kGrant, kChange, kKindCount };

  Buffer(host::Host host, AuditSink* sink)
      : host_(host),
        sink_(sink),
        events_(sink != nullptr ? sink->events() : AuditEvents()),
        timer_(host.strand, [this] { Flush(host_.clock.Now()); }) {}

  const AuditEvents& events() const { return events_; }
  const AuditCounts& counts() const { return totals_; }

  void Count(int64_t AuditCounts::* counter) {
    ++(totals_.*counter);
    ++(batch_.counts.*counter);
    FlushSoon();
  }

  void Add(Kind kind, const AuditEntry& entry) {
    const auto added = folded_.at(kind).Add(entry, host_.clock.WallNow());
    if (added == RepeatWindow::Added::kFull && IsWritten(kind)) Count(&AuditCounts::dropped);
    const bool is_refusal = kind == kFailedLogin || kind == kDenial;
    if (added == RepeatWindow::Added::kNew && is_refusal) Warn(kind, entry);
    FlushSoon();
  }

  // It is not folded, and does not wait.
  void Write(const AuditEntry& entry) {
    sink_->Write({.lines = {JsonLineOf(entry, sink_->process_name(), host_.clock.WallNow(), 1)}});
  }

  void Flush(Instant now) {
    is_scheduled_ = false;
    warnings_ = {};
    for (const Kind kind : {kFailedLogin, kLogin, kDenial, kGrant, kChange}) {
      for (const FoldedEntry& due : folded_.at(kind).TakeDue(now)) {
        if (IsWritten(kind)) AddLine(due);
      }
      if (!folded_.at(kind).empty()) FlushSoon();
    }
    if (batch_.counts.dropped > 0) {
      AddLine({DroppedEntry("too many different events at once"), batch_.counts.dropped,
               host_.clock.WallNow()});
    }
    AuditBatch batch = std::exchange(batch_, {});
    const bool is_empty = batch.lines.empty() && batch.counts == AuditCounts();
    if (sink_ != nullptr && !is_empty) sink_->Write(std::move(batch));
  }

 private:
  bool IsWritten(Kind kind) const {
    if (kind == kDenial) return events_.denials;
    if (kind == kChange) return events_.changes;
    return kind == kGrant ? events_.grants : events_.logins;
  }

  void AddLine(const FoldedEntry& due) {
    batch_.lines.push_back(JsonLineOf(due.entry, sink_->process_name(), due.last_at, due.count));
  }

  void Warn(Kind kind, const AuditEntry& entry) {
    const int count = ++warnings_.at(kind);
    if (count > kWarningsMax) return;
    LOG(WARNING) << SentenceOf(entry) << (count == kWarningsMax ? " (more are left out here)" : "");
  }

  void FlushSoon() {
    if (!std::exchange(is_scheduled_, true)) timer_.Set(host_.clock.Now() + kFlushInterval);
  }

  host::Host host_;
  AuditSink* const sink_;
  const AuditEvents events_;
  std::array<RepeatWindow, kKindCount> folded_;
  std::array<int, kKindCount> warnings_{};
  AuditBatch batch_;
  AuditCounts totals_;
  bool is_scheduled_ = false;
  host::DeadlineTimer timer_;
};

AuditLog::AuditLog(host::Host host, AuditSink* sink)
    : buffer_(std::make_unique<Buffer>(host, sink)) {}

AuditLog::~AuditLog() = default;

void AuditLog::Record(const AuthorizationEvent& event) {
  if (event.outcome == AuditOutcome::kAllowed) {
    if (buffer_->events().grants) buffer_->Add(Buffer::kGrant, EntryOf(event));
    return;
  }
  const bool is_enforced = event.outcome == AuditOutcome::kDenied;
  buffer_->Count(is_enforced ? &AuditCounts::denials : &AuditCounts::would_deny);
  buffer_->Add(Buffer::kDenial, EntryOf(event));
}

void AuditLog::Record(const LoginEvent& event) {
  if (!event.failure.empty()) {
    buffer_->Count(&AuditCounts::failed_logins);
    return buffer_->Add(Buffer::kFailedLogin, EntryOf(event));
  }
  buffer_->Count(&AuditCounts::logins);
  if (buffer_->events().logins) buffer_->Add(Buffer::kLogin, EntryOf(event));
}

void AuditLog::Record(const ChangeEvent& event) {
  if (!records_changes()) return;
  event.is_folded ? buffer_->Add(Buffer::kChange, EntryOf(event)) : buffer_->Write(EntryOf(event));
}

bool AuditLog::records_changes() const { return buffer_->events().changes; }

void AuditLog::Flush() { buffer_->Flush(Instant::Never()); }

const AuditCounts& AuditLog::counts() const { return buffer_->counts(); }

}  // namespace weir::access
