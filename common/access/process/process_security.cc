// SPDX-License-Identifier: Apache-2.0
#include "common/access/process/process_security.h"

#include <glog/logging.h>

#include <chrono>
#include <utility>

#include "common/access/authentication/authenticator.h"
#include "common/access/authentication/identity_providers.h"
#include "common/base/strings.h"
#include "common/input/bounded_read.h"
#include "common/text/utf8.h"
#include "proto/node/health.pb.h"

namespace weir::access {
namespace {

using node::v1::SecurityReport;

constexpr Duration kReportCheckInterval = std::chrono::seconds(1);
// A third of the time for which the controller keeps a report.
constexpr Duration kReportRepeatInterval = std::chrono::seconds(10);
constexpr Duration kReportTimeout = std::chrono::seconds(3);
constexpr size_t kSecretBytesMin = 16;
constexpr size_t kSecretBytesMax = 4096;

Result<std::string> ReadTokenSecret(const std::string& path) {
  const std::string flag = "--delegation_token_secret_file: ";
  // A key may be any bytes, and decoding them would end the tokens that were signed with it.
  const auto content = input::ReadFile(
      path, {input::kSecret.kind, input::kSecret.bytes_max, input::Content::kBytes});
  if (!content) return Fail(Error::Kind::kInvalid, flag + content.error().message);
  // Editors differ in these, and all nodes must have the same secret.
  std::string secret(WithoutByteOrderMark(*content));
  secret.erase(secret.find_last_not_of("\r\n") + 1);
  if (secret.size() >= kSecretBytesMin && secret.size() <= kSecretBytesMax) return secret;
  return Fail(Error::Kind::kInvalid, flag + path + " must hold " + std::to_string(kSecretBytesMin) +
                                         " to " + std::to_string(kSecretBytesMax) +
                                         " bytes, as from openssl rand -base64 32");
}

void WarnOfExposure(const ProcessSettings& settings) {
  const std::string names = Joined(ExposedListeners(settings), ", ");
  LOG_IF(WARNING, !names.empty())
      << "these listeners accept connections from other machines without authentication: " << names
      << ". See docs/operations/security.md";
  for (const std::string& name : ListenersExemptFromClientAuth(settings)) {
    LOG(WARNING) << "the SASL_SSL listener " << name
                 << " serves clients without a certificate. To require one there too, write "
                    "--tls_client_auth=required,"
                 << name << "=required";
  }
}

SecurityReport ReportOf(const ProcessSettings& settings,
                        const std::vector<host::CertificateStatus>& certificates,
                        std::string audit_failure) {
  SecurityReport report;
  report.set_is_controller(settings.process.role == security::ProcessRole::kController);
  report.set_id(settings.process.id);
  for (std::string& name : ExposedListeners(settings)) {
    report.add_exposed_listeners(std::move(name));
  }
  const security::AuthorizationSettings& authorization = settings.security.authorization;
  report.set_authorization(static_cast<SecurityReport::Authorization>(authorization.mode));
  for (const std::string& principal : authorization.super_users) report.add_super_users(principal);
  report.set_allows_everyone_if_no_acl_found(authorization.allows_everyone_if_no_acl_found);
  for (const host::CertificateStatus& status : certificates) {
    SecurityReport::Certificate* certificate = report.add_certificates();
    certificate->set_path(status.path);
    certificate->set_not_before_ms(status.not_before.ms);
    certificate->set_not_after_ms(status.not_after.ms);
    certificate->set_reload_error(status.reload_error);
  }
  report.set_audit_failure(std::move(audit_failure));
  return report;
}

void PutCounts(telemetry::Sheet& sheet, const AuditCounts& counts) {
  for (const auto& [outcome, count] :
       {std::pair("allowed", counts.logins), std::pair("failed", counts.failed_logins)}) {
    sheet.Counter("weir_logins_total", "Logins; the outcome is allowed or failed.", count,
                  {{"outcome", outcome}});
  }
  for (const auto& [enforced, count] :
       {std::pair("true", counts.denials), std::pair("false", counts.would_deny)}) {
    sheet.Counter("weir_authorization_denials_total",
                  "Requests that ACLs deny; enforced is false with --authorization=log.", count,
                  {{"enforced", enforced}});
  }
  sheet.Counter("weir_audit_events_dropped_total", "Audit events that found a buffer full.",
                counts.dropped);
}

void PutCertificate(telemetry::Sheet& sheet, const host::CertificateStatus& status) {
  const telemetry::Labels labels = {{"use", status.use}};
  sheet.Gauge("weir_tls_certificate_start_timestamp_seconds",
              "When a certificate in use became valid, since 1970.",
              std::chrono::milliseconds(status.not_before.ms), labels);
  sheet.Gauge("weir_tls_certificate_expiry_timestamp_seconds",
              "When a certificate in use expires, since 1970.",
              std::chrono::milliseconds(status.not_after.ms), labels);
  sheet.Gauge("weir_tls_certificate_reload_failing",
              "1 while the files on disk are unusable, and the previous certificate stays in use.",
              !status.reload_error.empty(), labels);
}

}  // namespace

Result<host::TransportSecurity> LoadTransportSecurity(const ProcessSettings& settings) {
  const security::Settings& security = settings.security;
  std::vector<host::AdvertisedHost> hosts;
  for (const Listener& listener : settings.process.listeners) {
    if (!UsesTls(security.ProtocolOf(listener.name))) continue;
    std::string host(host::HostOf(listener.advertised));
    if (host.empty() || host == "0.0.0.0" || host == "::") continue;
    hosts.push_back({std::move(host), listener.advertised_by});
  }
  auto credentials =
      host::LoadServiceCredentials(security.tls, settings.process.role, settings.process.id, hosts);
  if (!credentials) return std::unexpected(credentials.error());
  return host::TransportSecurity{
      .credentials = *std::move(credentials),
      .client_port_requires_tls = UsesTls(security.ProtocolOf(security::kClientListener)) &&
                                  !security.migrating.contains(security::kClientListener)};
}

Result<std::unique_ptr<ProcessSecurity>> ProcessSecurity::Open(host::Host host,
                                                               ProcessSettings settings) {
  security::AuthenticationSettings& authentication = settings.security.authentication;
  if (!settings.token_secret_path.empty()) {
    auto secret = ReadTokenSecret(settings.token_secret_path);
    if (!secret) return std::unexpected(secret.error());
    authentication.delegation_tokens.secret = *std::move(secret);
  }
  RETURN_IF_ERROR(Validate(authentication));
  auto providers = MakeIdentityProviders(authentication);
  if (!providers) return std::unexpected(providers.error());
  const std::string& audit_path = settings.audit.path;
  if (auto writable = audit_path.empty() ? Result<void>() : AppendLines(audit_path, {});
      !writable) {
    return Fail(Error::Kind::kInvalid,
                "--audit_log: cannot write " + audit_path + ": " + writable.error().message);
  }
  WarnOfExposure(settings);
  return std::unique_ptr<ProcessSecurity>(
      new ProcessSecurity(host, std::move(settings), *std::move(providers)));
}

ProcessSecurity::ProcessSecurity(host::Host host, ProcessSettings settings,
                                 std::shared_ptr<IdentityProviders> providers)
    : host_(host),
      settings_(std::move(settings)),
      providers_(std::move(providers)),
      audit_(host, settings_, [this]() -> const metadata::Image& { return service_.image(); }),
      timer_(host.strand, [this] { Report(); }) {}

SecurityConfig ProcessSecurity::config() {
  return {.settings = settings_.security,
          .audit_sink = &audit_,
          .identity_providers = providers_.get(),
          .audit_topic = settings_.audit.topic};
}

void ProcessSecurity::Start(Service service) {
  service_ = std::move(service);
  ReportLater();
}

std::vector<host::CertificateStatus> ProcessSecurity::Certificates() const {
  return host_.tls != nullptr ? host_.tls->Certificates() : std::vector<host::CertificateStatus>();
}

void ProcessSecurity::ReportLater() { timer_.Set(host_.clock.Now() + kReportCheckInterval); }

void ProcessSecurity::Report() {
  const host::Endpoint active = service_.active_controller();
  SecurityReport current = ReportOf(settings_, Certificates(), audit_.failure());
  if (!settings_.security.authentication.oauth.jwks_url.empty()) {
    const SigningKeys issuer = providers_->signing_keys();
    current.set_issuer_failure(issuer.error);
    current.set_has_issuer_keys(issuer.keys != nullptr);
  }
  std::string report = current.SerializeAsString();
  const bool is_known = active == reported_to_ && report == reported_;
  if (active.empty() || (is_known && host_.clock.Now() < repeat_at_)) return ReportLater();
  auto sent = [this, active, report](const host::CallStatus& status, const Bytes&) {
    if (status.ok()) {
      reported_ = report;
      reported_to_ = active;
      repeat_at_ = host_.clock.Now() + kReportRepeatInterval;
    }
    ReportLater();
  };
  host_.network.Call(active, node::v1::HealthReports::kReportSecurity,
                     {Bytes::FromString(std::move(report))}, kReportTimeout,
                     lifetime_.Bind(std::move(sent)));
}

host::Task<telemetry::Reading> ProcessSecurity::WithMetrics(
    host::Task<telemetry::Reading> service) const {
  telemetry::Reading reading = co_await std::move(service);
  co_return [reading = std::move(reading), counts = audit_.counts(), certificates = Certificates()](
                telemetry::Sheet& sheet, telemetry::Detail detail) mutable {
    reading(sheet, detail);
    PutCounts(sheet, counts);
    for (const host::CertificateStatus& status : certificates) PutCertificate(sheet, status);
  };
}

}  // namespace weir::access
