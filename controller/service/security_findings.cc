// SPDX-License-Identifier: Apache-2.0
#include "controller/service/security_findings.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "common/base/strings.h"

namespace weir::service {
namespace {

using admin::v1::Finding;
using node::v1::SecurityReport;

constexpr int64_t kHourMs = int64_t{3600} * 1000;
// A certificate is due for renewal in its last 14 days, or in the last fifth of a shorter life. The
// alert WeirCertificateExpiring has the same numbers.
constexpr int64_t kRenewalMsMax = kHourMs * 24 * 14;
constexpr int64_t kRenewalShare = 5;
constexpr size_t kProcessesNamedMax = 3;

void AddFinding(Findings& findings, Finding::Severity severity, const char* reason,
                const std::string& subject, const std::string& message) {
  Finding& finding = findings.emplace_back();
  finding.set_severity(severity);
  finding.set_reason(reason);
  finding.set_subject(subject);
  finding.set_message(message);
}

std::string ProcessName(const SecurityReport& report) {
  return (report.is_controller() ? "controller " : "node ") + std::to_string(report.id());
}

std::string SubjectOf(const SecurityReport& report) {
  return (report.is_controller() ? "controllers/" : "nodes/") + std::to_string(report.id());
}

template <class Names>
std::string Enumerated(const Names& names, size_t named_max) {
  std::string text = Joined(names | std::views::take(named_max), ", ");
  if (names.size() > named_max)
    text += " and " + std::to_string(names.size() - named_max) + " more";
  return text;
}

std::string TimeLeft(int64_t ms) {
  const int64_t hours = ms / kHourMs;
  if (hours < 2) return "less than 2 hours";
  return hours < 48 ? std::to_string(hours) + " hours" : std::to_string(hours / 24) + " days";
}

void FindCertificateProblems(const SecurityReport& report, WallTime now, Findings& findings) {
  std::set<std::string> seen;
  for (const SecurityReport::Certificate& certificate : report.certificates()) {
    if (!seen.insert(certificate.path()).second) continue;
    const std::string which = Legible(certificate.path()) + " of " + ProcessName(report);
    // Clamped, because a peer's numbers must not overflow here.
    const int64_t end = std::max<int64_t>(certificate.not_after_ms(), 0);
    const int64_t life = end - std::clamp<int64_t>(certificate.not_before_ms(), 0, end);
    const int64_t left = end - now.ms;
    if (left <= 0) {
      AddFinding(findings, Finding::SEVERITY_UNHEALTHY, "certificate_expired", SubjectOf(report),
                 "the certificate " + which +
                     " has expired, so new connections fail. Replace its files; they are reloaded "
                     "without a restart");
    } else if (left < std::min(kRenewalMsMax, life / kRenewalShare)) {
      AddFinding(findings, Finding::SEVERITY_WARNING, "certificate_expiring", SubjectOf(report),
                 "the certificate " + which + " expires in " + TimeLeft(left) +
                     ". Replace its files; they are reloaded without a restart");
    }
    if (certificate.reload_error().empty()) continue;
    AddFinding(findings, Finding::SEVERITY_WARNING, "certificate_not_reloaded", SubjectOf(report),
               "the files of the certificate " + which +
                   " are unusable, so the previous one stays in use and a restart would fail: " +
                   Legible(certificate.reload_error()));
  }
}

void FindUnavailableIssuer(const HealthFacts& facts, Findings& findings) {
  std::vector<std::string> processes;
  const SecurityReport* worst = nullptr;
  for (const SecurityReport& report : facts.security) {
    if (report.issuer_failure().empty()) continue;
    processes.push_back(ProcessName(report));
    if (worst == nullptr || !report.has_issuer_keys()) worst = &report;
  }
  if (worst == nullptr) return;
  const bool has_keys = worst->has_issuer_keys();
  AddFinding(findings, has_keys ? Finding::SEVERITY_WARNING : Finding::SEVERITY_UNHEALTHY,
             "issuer_keys_unavailable", "",
             Enumerated(processes, kProcessesNamedMax) + " cannot fetch --oauth_jwks_url, so " +
                 (has_keys ? "a token with a new key" : "every token") +
                 " is rejected: " + Legible(worst->issuer_failure()));
}

void FindExposedListeners(const HealthFacts& facts, Findings& findings) {
  std::vector<std::string> processes;
  std::set<std::string> listeners;
  for (const SecurityReport& report : facts.security) {
    if (!report.exposed_listeners().empty()) processes.push_back(ProcessName(report));
    for (const std::string& name : report.exposed_listeners()) listeners.insert(Legible(name));
  }
  if (processes.empty()) return;
  AddFinding(findings, Finding::SEVERITY_WARNING, "unauthenticated_listener", "",
             "other machines can connect without authentication to " +
                 Enumerated(processes, kProcessesNamedMax) + " (listeners " +
                 Enumerated(listeners, 8) + "). See docs/operations/security.md");
}

void FindAuthorizationProblems(const HealthFacts& facts, Findings& findings) {
  using Flags = std::tuple<int, std::set<std::string>, bool>;
  std::map<Flags, std::vector<std::string>> processes_by_flags;
  for (const SecurityReport& report : facts.security) {
    Flags flags;
    if (report.authorization() != SecurityReport::AUTHORIZATION_OFF) {
      flags = {report.authorization(),
               {report.super_users().begin(), report.super_users().end()},
               report.allows_everyone_if_no_acl_found()};
    }
    processes_by_flags[flags].push_back(ProcessName(report));
  }
  if (processes_by_flags.size() > 1) {
    AddFinding(findings, Finding::SEVERITY_WARNING, "authorization_differs", "",
               "--authorization, --super_users or --allow_everyone_if_no_acl_found of " +
                   Enumerated(processes_by_flags.begin()->second, kProcessesNamedMax) +
                   " differ from those of " +
                   Enumerated(processes_by_flags.rbegin()->second, kProcessesNamedMax) +
                   ", so what a client may do depends on where it connects. Give all processes "
                   "the same");
  } else if (!facts.security.empty() && !facts.image.security.acls.empty() &&
             facts.security.front().authorization() != SecurityReport::AUTHORIZATION_ENFORCE) {
    AddFinding(findings, Finding::SEVERITY_WARNING, "authorization_not_enforced", "",
               "the cluster has ACLs, but every request is allowed. Restart all processes with "
               "--authorization=enforce");
  }
}

}  // namespace

void FindSecurityProblems(const HealthFacts& facts, Findings& findings) {
  FindExposedListeners(facts, findings);
  FindAuthorizationProblems(facts, findings);
  FindUnavailableIssuer(facts, findings);
  std::map<std::string, std::vector<std::string>> processes_by_audit_failure;
  for (const SecurityReport& report : facts.security) {
    FindCertificateProblems(report, facts.now, findings);
    if (report.audit_failure().empty()) continue;
    processes_by_audit_failure[Legible(report.audit_failure())].push_back(ProcessName(report));
  }
  for (const auto& [failure, processes] : processes_by_audit_failure) {
    AddFinding(findings, Finding::SEVERITY_WARNING, "audit_failing", "",
               Enumerated(processes, kProcessesNamedMax) + " " + failure);
  }
}

}  // namespace weir::service
