// SPDX-License-Identifier: Apache-2.0
// The certificates of a process. A service's files are compared with what is in use every two
// seconds, on a thread of its own. Any thread may call.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "common/host/posix/tls/tls_config.h"
#include "common/host/tls.h"

namespace weir::host {

// A configuration that follows its files, as long as they are valid.
class ReloadingConfig {
 public:
  static Result<std::shared_ptr<ReloadingConfig>> Load(TlsSource source);

  std::shared_ptr<const TlsConfig> current() const;
  // Blocks.
  void Reload();
  // The certificate's, and the authority's if there is one.
  void AddStatus(const std::string& use, std::vector<CertificateStatus>& all) const;

 private:
  explicit ReloadingConfig(TlsSource source) : source_(std::move(source)) {}

  void SetError(const std::string& error);

  TlsSource source_;
  // Held for a whole reload, so that handshakes need not wait for the disk.
  std::mutex reloading_;
  // Guarded by reloading_.
  PemTexts texts_;
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::shared_ptr<const TlsConfig> config_;
  std::string error_;
};

class TlsCredentials {
 public:
  // A client's.
  explicit TlsCredentials(std::shared_ptr<ReloadingConfig> config);
  // A service's. `internal` may be null, or the same as `for_clients`. `revocations` may be null.
  TlsCredentials(security::TlsSettings settings, std::shared_ptr<ReloadingConfig> internal,
                 std::shared_ptr<ReloadingConfig> for_clients,
                 std::shared_ptr<Revocations> revocations);
  ~TlsCredentials();
  TlsCredentials(const TlsCredentials&) = delete;
  TlsCredentials& operator=(const TlsCredentials&) = delete;

  bool is_service() const { return is_service_; }
  const security::TlsSettings& settings() const { return settings_; }
  // Null without an internal certificate.
  std::shared_ptr<const TlsConfig> internal() const;
  // What a service shows its clients, or a client its servers.
  std::shared_ptr<const TlsConfig> external() const { return external_->current(); }

  std::vector<CertificateStatus> Statuses() const;
  // Blocks.
  void Reload();

 private:
  void ReloadUntilStopped();

  const bool is_service_;
  const security::TlsSettings settings_;
  const std::shared_ptr<ReloadingConfig> internal_;
  const std::shared_ptr<ReloadingConfig> external_;
  const std::shared_ptr<Revocations> revocations_;

  std::mutex mutex_;
  std::condition_variable stopped_;
  // Guarded by mutex_.
  bool is_stopped_ = false;
  std::thread reloader_;
};

}  // namespace weir::host
