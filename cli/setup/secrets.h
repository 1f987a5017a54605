// SPDX-License-Identifier: Apache-2.0
// Creates the Secrets of a secured cluster on Kubernetes. It keeps those that exist, so they stay
// the same however often the manifests are rendered and applied.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/locate/api_server.h"
#include "common/base/error.h"
#include "common/base/time.h"

namespace weir::setup {

// The path is relative to the namespace, as in "secrets/weir-admin".
using ApiServer = std::function<Result<std::string>(locate::Verb, const std::string& path,
                                                    const std::string& json)>;

struct SecretsRequest {
  std::string cluster;
  std::vector<std::string> node_hosts;
  std::vector<std::string> controller_hosts;
  // Stored only if there is none yet.
  std::string password;
  WallTime now;
  bool uses_cert_manager = false;
  // The new pods still accept plaintext.
  bool is_migrating = false;
};

// Also reissues a certificate of its own that lacks a host. If any certificate has another issuer,
// it writes only the password. kInvalid, before any write: the cluster runs without TLS, so its
// pods could not talk to secured ones.
Result<void> EnsureSecrets(const SecretsRequest& request, const ApiServer& api);

}  // namespace weir::setup
