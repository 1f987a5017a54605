// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/revocations.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/host/certificates/revocation_list.h"
#include "common/host/posix/tls/tls_config.h"

namespace weir::host {

Result<void> Revocations::Reload() {
  const std::lock_guard one_at_a_time(reloading_);
  auto bytes = ReadPemFile({path_, "--tls_crl"});
  if (bytes == bytes_ && !bytes_.empty() && error().empty()) return {};
  Result<std::set<std::string>> revoked =
      bytes ? RevokedBy(*bytes) : std::unexpected(bytes.error());
  if (bytes && !revoked) revoked = std::unexpected(revoked.error().While("--tls_crl " + path_));
  const std::lock_guard lock(mutex_);
  if (!revoked) {
    const bool is_new = std::exchange(error_, revoked.error().message) != revoked.error().message;
    LOG_IF(WARNING, is_new && !bytes_.empty())
        << "the previous revocation list stays in use: " << error_;
    return std::unexpected(revoked.error());
  }
  LOG(INFO) << path_ << " revokes " << revoked->size() << " certificates";
  bytes_ = std::move(*bytes);
  revoked_.swap(*revoked);
  error_.clear();
  return {};
}

bool Revocations::IncludesAny(const std::vector<std::string>& keys) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(keys,
                             [this](const std::string& key) { return revoked_.contains(key); });
}

std::string Revocations::error() const {
  const std::lock_guard lock(mutex_);
  return error_;
}

}  // namespace weir::host
