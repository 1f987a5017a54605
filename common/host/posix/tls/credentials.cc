// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/credentials.h"

#include <glog/logging.h>
#include <pthread.h>

#include <chrono>
#include <csignal>
#include <tuple>
#include <utility>

namespace weir::host {
namespace {

constexpr Duration kReloadEvery = std::chrono::seconds(2);

Result<void> CheckTlsFlags(const security::TlsSettings& settings) {
  const auto& [certificate, key, authority] = settings.internal;
  const security::TlsFiles& client = settings.client;
  auto invalid = [](const char* message) { return Fail(Error::Kind::kInvalid, message); };
  if (certificate.empty() != key.empty() || certificate.empty() != authority.empty()) {
    return invalid("--tls_cert, --tls_key and --tls_ca belong together: set all three");
  }
  if (client.certificate.empty() != client.key.empty()) {
    return invalid("--client_tls_cert and --client_tls_key belong together: set both");
  }
  if (!certificate.empty()) return {};
  if (settings.internal_mode != security::InternalTls::kOff) {
    return invalid("--internal_tls needs a certificate: set --tls_cert, --tls_key and --tls_ca");
  }
  if (client.certificate.empty() && !client.authority.empty()) {
    return invalid("--client_tls_ca needs a certificate: set --client_tls_cert or --tls_cert");
  }
  if (settings.client_auth == security::ClientAuth::kRequired && client.authority.empty()) {
    return invalid("--tls_client_auth=required needs an authority: set --client_tls_ca");
  }
  return {};
}

TlsSource InternalSource(const security::TlsFiles& files) {
  return {.certificate = {files.certificate, "--tls_cert"},
          .key = {files.key, "--tls_key"},
          .authority = {files.authority, "--tls_ca"},
          .is_service = true,
          .has_internal_authority = !files.authority.empty()};
}

TlsSource SourceForClients(const security::TlsSettings& settings) {
  TlsSource source = InternalSource(settings.internal);
  const security::TlsFiles& files = settings.client;
  if (!files.certificate.empty()) {
    source.certificate = {files.certificate, "--client_tls_cert"};
    source.key = {files.key, "--client_tls_key"};
  }
  if (!files.authority.empty() && files.authority != settings.internal.authority) {
    source.authority = {files.authority, "--client_tls_ca"};
    source.has_internal_authority = false;
  }
  return source;
}

}  // namespace

Result<std::shared_ptr<ReloadingConfig>> ReloadingConfig::Load(TlsSource source) {
  auto texts = ReadPemFiles(source);
  if (!texts) return std::unexpected(texts.error());
  auto config = MakeTlsConfig(source, *texts);
  if (!config) return std::unexpected(config.error());
  // A process never changes its cluster.
  source.cluster = (*config)->cluster;
  std::shared_ptr<ReloadingConfig> loaded(new ReloadingConfig(std::move(source)));
  loaded->texts_ = std::move(*texts);
  loaded->config_ = std::move(*config);
  return loaded;
}

std::shared_ptr<const TlsConfig> ReloadingConfig::current() const {
  const std::lock_guard lock(mutex_);
  return config_;
}

void ReloadingConfig::Reload() {
  const std::lock_guard one_at_a_time(reloading_);
  auto texts = ReadPemFiles(source_);
  if (texts == texts_) return SetError("");
  // A link may have been swapped between two of the files. The next reload sees them all.
  if (texts != ReadPemFiles(source_)) return;
  if (!texts) return SetError(texts.error().message);
  auto config = MakeTlsConfig(source_, *texts);
  if (!config) return SetError(config.error().message);
  LOG(INFO) << "reloaded the TLS files; " << source_.certificate.path << " is valid until "
            << UtcText((*config)->validity.not_after);
  texts_ = std::move(*texts);
  const std::lock_guard lock(mutex_);
  config_.swap(*config);
  error_.clear();
}

void ReloadingConfig::SetError(const std::string& error) {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(error_, error) == error) return;
  }
  LOG_IF(WARNING, !error.empty())
      << "cannot reload the TLS files, so the previous ones stay in use: " << error;
}

void ReloadingConfig::AddStatus(const std::string& use, std::vector<CertificateStatus>& all) const {
  const std::lock_guard lock(mutex_);
  if (config_->certificate) {
    all.push_back({.use = use,
                   .path = source_.certificate.path,
                   .not_before = config_->validity.not_before,
                   .not_after = config_->validity.not_after,
                   .reload_error = error_});
  }
  // The internal authority is listed once.
  if (config_->authority && (source_.process || !source_.has_internal_authority)) {
    all.push_back({.use = use + "-authority",
                   .path = source_.authority.path,
                   .not_before = config_->authority->not_before,
                   .not_after = config_->authority->not_after});
  }
}

TlsCredentials::TlsCredentials(std::shared_ptr<ReloadingConfig> config)
    : is_service_(false), external_(std::move(config)) {}

TlsCredentials::TlsCredentials(security::TlsSettings settings,
                               std::shared_ptr<ReloadingConfig> internal,
                               std::shared_ptr<ReloadingConfig> for_clients,
                               std::shared_ptr<Revocations> revocations)
    : is_service_(true),
      settings_(std::move(settings)),
      internal_(std::move(internal)),
      external_(std::move(for_clients)),
      revocations_(std::move(revocations)) {
  // This runs before the service has blocked its stop signals, which the thread must not take.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  reloader_ = std::thread([this] { ReloadUntilStopped(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  pthread_setname_np(reloader_.native_handle(), "weir-certs");
}

TlsCredentials::~TlsCredentials() {
  if (!reloader_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
  }
  stopped_.notify_one();
  reloader_.join();
}

std::shared_ptr<const TlsConfig> TlsCredentials::internal() const {
  return internal_ ? internal_->current() : nullptr;
}

std::vector<CertificateStatus> TlsCredentials::Statuses() const {
  std::vector<CertificateStatus> all;
  if (internal_) internal_->AddStatus("internal", all);
  if (external_ != internal_) external_->AddStatus("client", all);
  if (revocations_ && !all.empty() && all.front().reload_error.empty()) {
    all.front().reload_error = revocations_->error();
  }
  return all;
}

void TlsCredentials::Reload() {
  CHECK(is_service_);
  if (internal_) internal_->Reload();
  if (external_ != internal_) external_->Reload();
  // It logs its own failure.
  if (revocations_) std::ignore = revocations_->Reload();
}

void TlsCredentials::ReloadUntilStopped() {
  std::unique_lock lock(mutex_);
  while (!stopped_.wait_for(lock, kReloadEvery, [this] { return is_stopped_; })) {
    lock.unlock();
    Reload();
    lock.lock();
  }
}

Result<std::shared_ptr<TlsCredentials>> LoadServiceCredentials(
    const security::TlsSettings& settings, security::ProcessRole role, int32_t id,
    const std::vector<AdvertisedHost>& hosts) {
  RETURN_IF_ERROR(CheckTlsFlags(settings));
  const bool has_client_files =
      !settings.client.certificate.empty() || !settings.client.authority.empty();
  std::shared_ptr<Revocations> revocations;
  if (!settings.revocations.empty()) {
    revocations = std::make_shared<Revocations>(settings.revocations);
    RETURN_IF_ERROR(revocations->Reload());
  }
  std::shared_ptr<ReloadingConfig> internal;
  if (!settings.internal.certificate.empty()) {
    TlsSource source = InternalSource(settings.internal);
    source.process = {.role = role, .id = id};
    source.revocations = revocations;
    if (!has_client_files) source.hosts = hosts;
    auto loaded = ReloadingConfig::Load(std::move(source));
    if (!loaded) return std::unexpected(loaded.error());
    internal = std::move(*loaded);
  }
  if (!has_client_files) {
    return internal ? std::make_shared<TlsCredentials>(settings, internal, internal, revocations)
                    : nullptr;
  }
  TlsSource source = SourceForClients(settings);
  source.revocations = revocations;
  source.hosts = hosts;
  if (internal) source.cluster = internal->current()->cluster;
  auto for_clients = ReloadingConfig::Load(std::move(source));
  if (!for_clients) return std::unexpected(for_clients.error());
  return std::make_shared<TlsCredentials>(settings, std::move(internal), std::move(*for_clients),
                                          revocations);
}

Result<std::shared_ptr<TlsCredentials>> LoadClientCredentials(const security::TlsFiles& files) {
  if (files.certificate.empty() != files.key.empty()) {
    return Fail(Error::Kind::kInvalid, "--tls-cert and --tls-key belong together: give both");
  }
  auto config = ReloadingConfig::Load({.certificate = {files.certificate, "--tls-cert"},
                                       .key = {files.key, "--tls-key"},
                                       .authority = {files.authority, "--tls-ca"}});
  if (!config) return std::unexpected(config.error());
  return std::make_shared<TlsCredentials>(std::move(*config));
}

}  // namespace weir::host
