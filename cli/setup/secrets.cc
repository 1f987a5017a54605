// SPDX-License-Identifier: Apache-2.0
#include "cli/setup/secrets.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/base/concat.h"
#include "common/base/return_if_error.h"
#include "common/base/strings.h"
#include "common/host/certificates/issuer.h"

namespace weir::setup {
namespace {

using Json = nlohmann::json;
using locate::Verb;

constexpr char kAuthoritySecret[] = "weir-authority";
constexpr char kPasswordSecret[] = "weir-admin";
constexpr int64_t kHourMs = 3'600'000;
// Nothing runs periodically that could renew a certificate.
constexpr int64_t kLifetimeMs = kHourMs * 24 * 3650;

// The holder of a certificate, which is a user unless it has a role.
struct Holder {
  std::string name;
  std::optional<security::ProcessRole> role = {};
  std::vector<std::string> hosts = {};
  // Null if it does not exist.
  Json secret = {};

  std::string secret_name() const { return "weir-tls-" + name; }
};

Json At(const Json& object, const std::string& path) {
  const Json::json_pointer pointer(path);
  return object.contains(pointer) ? object[pointer] : Json();
}

// Null if there is no such object.
Result<Json> Get(const ApiServer& api, const std::string& path) {
  const auto text = api(Verb::kGet, path, "");
  if (!text && text.error().kind == Error::Kind::kNotFound) return Json();
  if (!text) return std::unexpected(text.error());
  Json object = Json::parse(*text, nullptr, false);
  if (!object.is_object()) return Fail(Error::Kind::kCorrupt, path + " is not a JSON object");
  return object;
}

std::string ValueOf(const Json& secret, const std::string& key) {
  const Json value = At(secret, "/data/" + key);
  return value.is_string() ? DecodeBase64(value.get<std::string>()).value_or("") : "";
}

// The API server rejects the write if the Secret is no longer as it was read.
Result<void> Store(const ApiServer& api, const std::string& name, Json secret,
                   const std::map<std::string, std::string>& values) {
  const bool is_new = secret.is_null();
  if (is_new) {
    secret["metadata"] = {{"name", name}, {"labels", {{"app.kubernetes.io/name", "weir"}}}};
    secret["type"] = values.contains("tls.key") ? "kubernetes.io/tls" : "Opaque";
  }
  for (const auto& [key, value] : values) secret["data"][key] = EncodeBase64(value);
  RETURN_IF_ERROR(is_new ? api(Verb::kCreate, "secrets", secret.dump())
                         : api(Verb::kUpdate, "secrets/" + name, secret.dump()));
  return {};
}

bool RunsWithoutTls(const Json& pod) {
  const Json variables = At(pod, "/spec/containers/0/env");
  const auto is_certificate = [](const Json& each) { return At(each, "/name") == "WEIR_TLS_CERT"; };
  return At(pod, "/status/phase") == "Running" &&
         At(pod, "/metadata/deletionTimestamp").is_null() &&
         std::none_of(variables.begin(), variables.end(), is_certificate);
}

// Pods, because `kubectl apply` has changed their StatefulSets by now.
Result<void> CheckNoPodIsPlaintext(const ApiServer& api) {
  const auto pods =
      Get(api, "pods?labelSelector=app.kubernetes.io/name=weir,statefulset.kubernetes.io/pod-name");
  RETURN_IF_ERROR(pods);
  for (const Json& pod : At(*pods, "/items")) {
    if (!RunsWithoutTls(pod)) continue;
    return Fail(Error::Kind::kInvalid,
                Concat("the pod ", At(pod, "/metadata/name").dump(),
                       " runs without TLS, and a running cluster cannot be secured in one step. To "
                       "keep it as it is, set security.enabled=false in the chart, or use the "
                       "overlay three-zones-plaintext. To secure it, follow \"Secure a running "
                       "cluster\" in deploy/kubernetes/README.md"));
  }
  return {};
}

// The clocks of other machines may be behind.
host::Validity ValidityFrom(WallTime now) { return {{now.ms - kHourMs}, {now.ms + kLifetimeMs}}; }

// Adds the hosts of the holder's certificate to `hosts`, and returns whether it had all of them.
bool MergeHosts(const Holder& holder, std::vector<std::string>& hosts) {
  const auto described = host::DescribeCertificates(ValueOf(holder.secret, "tls.crt"));
  if (!described) return false;
  std::vector<std::string> merged = described->front().hosts;
  for (const std::string& each : hosts) {
    if (std::ranges::find(merged, each) == merged.end()) merged.push_back(each);
  }
  hosts = merged;
  return merged.size() == described->front().hosts.size();
}

Result<void> EnsureCertificate(const SecretsRequest& request, const ApiServer& api,
                               const host::CertifiedKey& authority, const Holder& holder) {
  std::vector<std::string> hosts = holder.hosts;
  if (MergeHosts(holder, hosts)) return {};
  const host::Validity validity = ValidityFrom(request.now);
  const auto issued =
      holder.role
          ? host::IssueProcessCertificate(
                authority, {.cluster = request.cluster, .role = *holder.role}, hosts, validity)
          : host::IssueUserCertificate(authority, holder.name, validity);
  RETURN_IF_ERROR(issued);
  return Store(api, holder.secret_name(), holder.secret,
               {{"ca.crt", authority.certificate},
                {"tls.crt", issued->certificate},
                {"tls.key", issued->key}});
}

Result<host::CertifiedKey> CreateAuthority(const SecretsRequest& request, const ApiServer& api) {
  auto created = host::CreateAuthority(request.cluster, ValidityFrom(request.now));
  RETURN_IF_ERROR(created);
  RETURN_IF_ERROR(Store(api, kAuthoritySecret, Json(),
                        {{"tls.crt", created->certificate}, {"tls.key", created->key}}));
  return created;
}

Result<void> EnsureCertificates(const SecretsRequest& request, const ApiServer& api) {
  const auto stored = Get(api, Concat("secrets/", kAuthoritySecret));
  RETURN_IF_ERROR(stored);
  Result<host::CertifiedKey> authority =
      host::CertifiedKey{ValueOf(*stored, "tls.crt"), ValueOf(*stored, "tls.key")};
  std::vector<Holder> holders = {
      {"node", security::ProcessRole::kNode, request.node_hosts},
      {"controller", security::ProcessRole::kController, request.controller_hosts},
      {"admin"},
      {"prometheus"}};
  for (Holder& holder : holders) {
    const auto secret = Get(api, "secrets/" + holder.secret_name());
    RETURN_IF_ERROR(secret);
    holder.secret = *secret;
    if (secret->is_null()) continue;
    // Certificates of two authorities would cut the pods off from each other.
    if (stored->is_null() || ValueOf(*secret, "ca.crt") != authority->certificate) return {};
  }
  if (stored->is_null()) authority = CreateAuthority(request, api);
  RETURN_IF_ERROR(authority);
  for (const Holder& holder : holders) {
    RETURN_IF_ERROR(EnsureCertificate(request, api, *authority, holder));
  }
  return {};
}

}  // namespace

Result<void> EnsureSecrets(const SecretsRequest& request, const ApiServer& api) {
  if (!request.is_migrating) RETURN_IF_ERROR(CheckNoPodIsPlaintext(api));
  if (!request.uses_cert_manager) RETURN_IF_ERROR(EnsureCertificates(request, api));
  const auto password = Get(api, Concat("secrets/", kPasswordSecret));
  RETURN_IF_ERROR(password);
  if (!password->is_null()) return {};
  return Store(api, kPasswordSecret, Json(), {{"password", request.password}});
}

}  // namespace weir::setup
