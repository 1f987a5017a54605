// SPDX-License-Identifier: Apache-2.0
#include "common/access/authentication/identity_providers.h"

#include <glog/logging.h>

#include <chrono>
#include <stop_token>
#include <utility>

#include "common/access/authentication/kerberos.h"
#include "common/host/endpoint.h"
#include "common/host/posix/download/background_download.h"
#include "common/host/posix/download/download.h"
#include "common/host/posix/download/refreshed.h"
#include "common/security/jwt/key_set.h"

namespace weir::access {
namespace {

using security::JsonWebKeySet;

constexpr host::RefreshSchedule kKeySetSchedule{.after_success = std::chrono::hours(1),
                                                .after_failure = std::chrono::seconds(10),
                                                .pause_min = std::chrono::seconds(3)};
constexpr Duration kFetchTimeout = std::chrono::seconds(10);
constexpr size_t kIssuerResponseBytesMax = 256 << 10;

// Runs on the refreshing thread.
class KeySetFetcher {
 public:
  KeySetFetcher(host::Url url, std::string authority)
      : url_(std::move(url)),
        options_{std::move(authority), security::kKeySetBytesMax, kFetchTimeout} {}

  Result<std::shared_ptr<const JsonWebKeySet>> operator()(const std::stop_token& stop) {
    const auto fetched = Fetch(stop);
    if (fetched) return keys_;
    if (!stop.stop_requested()) {
      LOG_EVERY_T(WARNING, 60) << "the signing keys at --oauth_jwks_url cannot be fetched: "
                               << fetched.error() << "; "
                               << (keys_ ? "the previous keys stay in use"
                                         : "no token is accepted until they can");
    }
    return std::unexpected(fetched.error());
  }

 private:
  Result<void> Fetch(const std::stop_token& stop) {
    auto document = host::Download(url_, options_, stop);
    if (!document) return std::unexpected(document.error());
    if (keys_ && *document == document_) return {};
    auto parsed = JsonWebKeySet::Parse(*document);
    if (!parsed) return std::unexpected(parsed.error());
    keys_ = std::make_shared<JsonWebKeySet>(std::move(*parsed));
    document_ = std::move(*document);
    document_.shrink_to_fit();
    LOG(INFO) << "loaded " << keys_->size() << " signing keys from --oauth_jwks_url";
    return {};
  }

  host::Url url_;
  host::DownloadOptions options_;
  // What `keys_` were parsed from.
  std::string document_;
  std::shared_ptr<const JsonWebKeySet> keys_;
};

class BackgroundIssuerCall final : public IssuerCall {
 public:
  BackgroundIssuerCall(std::string url, host::DownloadOptions options)
      : download_(std::move(url), std::move(options)) {}

  std::optional<Result<std::string>> Poll() override { return download_.Poll(); }

 private:
  host::BackgroundDownload download_;
};

class SystemProviders final : public IdentityProviders {
 public:
  Result<void> OpenKeytab(const security::KerberosSettings& settings) {
    if (settings.keytab.empty()) return {};
    auto realm = CheckKeytab(settings);
    if (!realm) return std::unexpected(realm.error());
    kerberos_ = settings;
    realm_ = std::move(*realm);
    return {};
  }

  Result<void> FollowIssuer(const security::OAuthSettings& settings) {
    if (settings.jwks_url.empty()) return {};
    auto url = host::ParseUrl(settings.jwks_url);
    if (!url) return std::unexpected(url.error().While("--oauth_jwks_url"));
    if (!settings.jwks_authority.empty()) {
      const auto usable = host::CheckAuthorityFile(settings.jwks_authority);
      if (!usable) return std::unexpected(usable.error().While("--oauth_jwks_ca"));
    }
    LOG_IF(WARNING, url->scheme == "http" && !host::IsLoopback(url->host))
        << "--oauth_jwks_url is not https: anyone who can alter that traffic can log in as any "
           "user";
    authority_ = settings.jwks_authority;
    keys_.emplace(kKeySetSchedule, KeySetFetcher(std::move(*url), settings.jwks_authority));
    return {};
  }

  SigningKeys signing_keys() const override {
    if (!keys_) return {.error = "--oauth_jwks_url is not set"};
    auto [keys, fetches, error] = keys_->snapshot();
    return {std::move(keys), fetches, std::move(error)};
  }
  uint64_t RefreshSigningKeys() override { return keys_ ? keys_->Request() : 0; }
  std::unique_ptr<IssuerCall> CallIssuer(IssuerRequest request) override {
    return std::make_unique<BackgroundIssuerCall>(
        std::move(request.url),
        host::DownloadOptions{authority_, kIssuerResponseBytesMax, kFetchTimeout,
                              std::move(request.form), std::move(request.authorization)});
  }

  std::unique_ptr<KerberosAcceptor> NewKerberosAcceptor() const override {
    return kerberos_.keytab.empty() ? nullptr : NewMitAcceptor(kerberos_);
  }
  std::string kerberos_realm() const override { return realm_; }

 private:
  security::KerberosSettings kerberos_;
  std::string realm_;
  std::string authority_;
  std::optional<host::Refreshed<JsonWebKeySet>> keys_;
};

}  // namespace

Result<std::shared_ptr<IdentityProviders>> MakeIdentityProviders(
    const security::AuthenticationSettings& settings) {
  auto providers = std::make_shared<SystemProviders>();
  RETURN_IF_ERROR(providers->OpenKeytab(settings.kerberos));
  RETURN_IF_ERROR(providers->FollowIssuer(settings.oauth));
  return providers;
}

}  // namespace weir::access
