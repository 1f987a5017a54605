// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/dev_security.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <iterator>

#include "cli/certs/certificate_directory.h"
#include "cli/connection/secret_input.h"
#include "cli/dev/processes/dev_process.h"
#include "cli/dev/processes/dev_words.h"
#include "cli/output/whole_file.h"
#include "cli/security/security_change.h"
#include "common/base/strings.h"
#include "common/host/posix/system_clock.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/security.pb.h"

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

constexpr char kPasswordFile[] = "admin.password";
constexpr char kTokenSecretFile[] = "delegation-token.secret";
constexpr char kKcatFile[] = "kcat.conf";
constexpr char kJavaFile[] = "client.properties";
// Not "audit": a cluster from an earlier release may have a topic of that name for other records.
constexpr char kAuditTopic[] = "weir-audit";
constexpr char kAuditTopicFlag[] = "--audit_topic=";

std::string AuditLogOf(const DevProcess& process) {
  return "logs/" + process.name + ".audit.jsonl";
}

CertificateDirectory CertificatesIn(const fs::path& folder) {
  return {folder / kDevCertificates, host::SystemClock().WallNow()};
}

// Paths are relative to the folder, in which the process runs, so that the folder can be moved.
std::vector<std::string> SecurityFlags(const DevProcess& process) {
  const CertificateDirectory certificates = CertificatesIn("");
  std::vector<std::string> flags = {
      "--tls_ca=" + certificates.CertificatePath(kAuthorityName),
      "--tls_cert=" + certificates.CertificatePath(process.name),
      "--tls_key=" + certificates.KeyPath(process.name),
      "--internal_tls=require",
      std::string("--ssl_principal_mapping_rules=") + kPrincipalMappingRules,
      "--authorization=enforce",
      std::string("--super_users=User:") + kAdminUser,
      "--audit_log=" + AuditLogOf(process)};
  if (process.is_controller()) return flags;
  flags.emplace_back("--listener_security=kafka=SASL_SSL,client=SASL_SSL");
  flags.push_back(std::string("--delegation_token_secret_file=") + kTokenSecretFile);
  return flags;
}

Result<void> RenewCertificates(const DevState& state, const fs::path& folder) {
  const CertificateDirectory certificates = CertificatesIn(folder);
  Result<void> done;
  if (!certificates.HasAuthority()) done = certificates.CreateAuthority("dev", kAuthorityDays);
  if (done) done = certificates.IssueUser(kAdminUser, kCertificateDays);
  for (const DevProcess& process : state.processes) {
    if (!done || IsRunning(process)) continue;
    const security::ProcessIdentity identity{
        .role = process.is_controller() ? security::ProcessRole::kController
                                        : security::ProcessRole::kNode,
        .id = std::atoi(process.name.substr(process.name.find('-') + 1).c_str())};
    done = certificates.IssueProcess(identity, {"127.0.0.1", "localhost"}, kCertificateDays);
  }
  return done;
}

Result<std::string> ReadOrCreateSecret(const fs::path& path) {
  if (std::error_code ignored; fs::exists(path, ignored)) return ReadSecretFile(path);
  const std::string secret = GenerateSecret();
  const auto written = WriteWholeFile(path, secret + "\n", Readers::kOwner);
  if (!written) return std::unexpected(written.error());
  return secret;
}

// A Java properties file is Latin-1, and has the escapes of a JSON string.
std::string JavaEscaped(const std::string& text) {
  const std::string quoted =
      Json(text).dump(-1, ' ', /*ensure_ascii=*/true, Json::error_handler_t::replace);
  return quoted.substr(1, quoted.size() - 2);
}

Result<void> WriteClientSettings(const DevState& state, const fs::path& folder,
                                 const std::string& password) {
  const std::string authority = CertificatesIn(folder).CertificatePath(kAuthorityName);
  const std::string shared = "bootstrap.servers=" + Joined(state.KafkaEndpoints()) +
                             "\nsecurity.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\n";
  const std::string kcat = shared + "ssl.ca.location=" + authority +
                           "\nsasl.username=" + kAdminUser + "\nsasl.password=" + password + "\n";
  const std::string java =
      shared + "ssl.truststore.type=PEM\nssl.truststore.location=" + JavaEscaped(authority) +
      "\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required " +
      "username=\"" + kAdminUser + "\" password=\"" + password + "\";\n";
  const auto written = WriteWholeFile(folder / kKcatFile, kcat, Readers::kOwner);
  return written ? WriteWholeFile(folder / kJavaFile, java, Readers::kOwner) : written;
}

}  // namespace

void MakeSecure(DevState& state) {
  state.is_secure = true;
  for (DevProcess& process : state.processes) {
    std::ranges::move(SecurityFlags(process), std::back_inserter(process.command));
  }
}

void AddAuditTopicFlag(DevState& state) {
  if (std::ranges::any_of(state.processes, IsRunning)) return;
  const auto is_flag = [](const std::string& word) { return word.starts_with(kAuditTopicFlag); };
  for (DevProcess& process : state.processes) {
    if (std::ranges::any_of(process.command, is_flag)) continue;
    process.command.push_back(std::string(kAuditTopicFlag) + kAuditTopic);
  }
}

Result<void> WriteSecurityFiles(const DevState& state, const std::string& folder) {
  RETURN_IF_ERROR(RenewCertificates(state, folder));
  const auto token_secret = ReadOrCreateSecret(fs::path(folder) / kTokenSecretFile);
  if (!token_secret) return std::unexpected(token_secret.error());
  const auto password = ReadOrCreateSecret(fs::path(folder) / kPasswordFile);
  if (!password) return std::unexpected(password.error());
  return WriteClientSettings(state, folder, *password);
}

host::Task<int> CreateAdminUser(Cluster& cluster, std::string folder) {
  const auto password = ReadSecretFile(fs::path(folder) / kPasswordFile);
  if (!password) co_return Complain(password.error().message);
  weir::admin::v1::CreateUserRequest request;
  request.set_name(std::string("users/") + kAdminUser);
  request.set_password(*password);
  const auto created = co_await ChangeSecurity<weir::admin::v1::CreateUserResponse>(
      cluster, Common(), "Users/CreateUser", request);
  if (created || created.error().reason == "DUPLICATE_RESOURCE") co_return kOk;
  co_return Complain(created.error());
}

host::Task<int> CreateAuditTopic(Cluster& cluster) {
  weir::admin::v1::CreateTopicRequest request;
  request.set_topic(kAuditTopic);
  request.set_partition_count(1);
  const auto created = co_await AskToChange<weir::admin::v1::CreateTopicResponse>(
      cluster, "Topics/CreateTopic", request);
  if (created || created.error().reason == "TOPIC_ALREADY_EXISTS") co_return kOk;
  co_return Complain(created.error());
}

void DeleteSecurityFiles(const DevState& state, const std::string& folder) {
  std::vector<std::string> names = {kPasswordFile, kTokenSecretFile, kKcatFile, kJavaFile};
  for (const DevProcess& process : state.processes) names.push_back(AuditLogOf(process));
  std::error_code ignored;
  for (const std::string& name : names) fs::remove(fs::path(folder) / name, ignored);
}

std::string SecuritySummary(const std::string& folder) {
  const auto path = [&](const char* name) { return ShellWord(fs::path(folder) / name); };
  const std::vector<std::string> lines = {
      "Security:   security.protocol=SASL_SSL sasl.mechanism=SCRAM-SHA-512",
      "Authority:  " + ShellWord(CertificatesIn(folder).CertificatePath(kAuthorityName)),
      "User:       admin, whose password is in " + path(kPasswordFile),
      "kcat:       -F " + path(kKcatFile),
      "Java:       --command-config " + path(kJavaFile),
      "Audit log:  " + path("logs") + "/*.audit.jsonl, and the topic " + kAuditTopic};
  return Joined(lines, "\n") + "\n";
}

}  // namespace weir::cli
