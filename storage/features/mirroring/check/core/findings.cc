// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/check/core/findings.h"

#include "common/base/excerpt.h"
#include "storage/features/mirroring/core/problem.h"

namespace weir::mirror {
namespace {

constexpr size_t kShownNameBytesMax = 160;
constexpr int kFindingsMax = 200;

}  // namespace

void CheckFindings::Add(const CheckFinding& finding, const std::string& name, size_t shown_max) {
  Names& names = names_[finding];
  if (++names.count > shown_max) return;
  names.first +=
      (++names.shown == 1 ? ": " : ", ") + PrintableExcerpt(Excerpt(name, kShownNameBytesMax));
}

void CheckFindings::PutInto(admin::v1::CheckMirrorResponse& response) const {
  for (const auto& [finding, names] : names_) {
    admin::v1::CheckMirrorResponse::Finding& added = *response.add_findings();
    added.set_is_blocking(finding.severity == Severity::kBlocking);
    added.set_subject(finding.subject);
    if (response.findings_size() > kFindingsMax) {
      added.set_message(std::to_string(names_.size() - kFindingsMax) + " more are not shown");
      added.set_next_step("check fewer topics at a time");
      return;
    }
    std::string message = PrintableExcerpt(finding.message) + names.first;
    if (names.count > names.shown) {
      message += " and " + std::to_string(names.count - names.shown) + " more";
    }
    added.set_message(message);
    added.set_next_step(PrintableExcerpt(finding.next_step));
  }
}

}  // namespace weir::mirror
