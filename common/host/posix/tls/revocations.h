// SPDX-License-Identifier: Apache-2.0
// The certificates that --tls_crl revokes. The file is trusted as --tls_ca is, so a list applies
// whoever has signed it, and also after its next update is due. Any thread may call.
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error.h"

namespace weir::host {

class Revocations {
 public:
  explicit Revocations(std::string path) : path_(std::move(path)) {}

  // Blocks. If the file is unusable, the previous lists stay in use.
  Result<void> Reload();
  // `keys` are those of RevocationKeyOf.
  bool IncludesAny(const std::vector<std::string>& keys) const;
  // Of the last reload; empty if it succeeded.
  std::string error() const;

 private:
  const std::string path_;
  // Held for a whole reload, so that handshakes need not wait for the disk.
  std::mutex reloading_;
  // Guarded by reloading_.
  std::string bytes_;

  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::set<std::string> revoked_;
  std::string error_;
};

}  // namespace weir::host
