// SPDX-License-Identifier: Apache-2.0
// How to reach a mirror's source, as far as the options or a client's configuration file say.
#pragma once

#include <optional>
#include <string>

#include "common/base/error.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::cli {

struct PemInput {
  // The option or the key that gave it.
  std::string origin;
  // Empty: the text is given instead.
  std::string path = {};
  std::string text = {};
};

// What is absent stays as it is, and an empty string clears its field.
struct SourceSettings {
  std::optional<std::string> bootstrap_servers;
  std::optional<bool> tls;
  std::optional<PemInput> ca;
  std::optional<PemInput> certificate;
  // Absent: it is in the certificate's file.
  std::optional<PemInput> key;
  std::optional<std::string> mechanism;
  std::optional<std::string> user;
  std::optional<std::string> password;
  std::optional<std::string> token_url;
  std::optional<std::string> token_scope;
  std::optional<std::string> sasl_extensions;
  std::optional<std::string> registry_url;
  std::optional<std::string> registry_user;
  std::optional<std::string> registry_password;
  std::optional<PemInput> http_ca;

  // Takes from `other` what is absent here.
  void FillFrom(const SourceSettings& other);
};

// Reads the files that `settings` name. No error quotes a secret.
Result<void> ApplySettings(const SourceSettings& settings, admin::v1::MirrorSource& source,
                           admin::v1::MirrorSecrets& secrets);

// As in sasl.mechanism; empty for none.
std::string SaslNameOf(admin::v1::MirrorSource::Mechanism mechanism);

}  // namespace weir::cli
