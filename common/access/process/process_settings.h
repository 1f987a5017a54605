// SPDX-License-Identifier: Apache-2.0
// The security settings of a service, parsed from the text of its flags and checked against each
// other. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/access/audit/audit_sink.h"
#include "common/base/error.h"
#include "common/host/endpoint.h"
#include "common/security/identity.h"
#include "common/security/settings.h"

namespace weir::access {

struct Listener {
  std::string name;
  // Where it is bound; empty if it is not.
  host::Endpoint bound;
  // Where clients are told to connect, and the flag that says so. Empty: not known.
  host::Endpoint advertised = {};
  std::string advertised_by = {};
  // Unless --listener_security names it, it has the protocol of this listener. Empty: PLAINTEXT.
  std::string protocol_from = {};
};

struct ProcessDescription {
  security::ProcessRole role = security::ProcessRole::kNode;
  int32_t id = 0;
  std::vector<Listener> listeners;
  // Further addresses and names of the process, with or without a port. Some may be empty.
  std::vector<host::Endpoint> other_endpoints = {};
};

struct AuditSettings {
  // A file, or "stderr". Empty: none.
  std::string path;
  std::string topic;
  AuditEvents events;
};

struct ProcessSettings {
  ProcessDescription process;
  // Without the secret of delegation tokens, which is in the file.
  security::Settings security;
  std::string token_secret_path;
  AuditSettings audit;

  // Such as "node-1".
  std::string name() const;
};

// By the flag's name. A missing flag is empty.
using FlagValues = std::map<std::string, std::string>;

// kInvalid, with the flag to change.
Result<ProcessSettings> ParseProcessSettings(ProcessDescription process, const FlagValues& flags);

// The names of the listeners that other machines can use without authentication.
std::vector<std::string> ExposedListeners(const ProcessSettings& settings);
// Those that need no certificate in spite of --tls_client_auth=required, as in Kafka.
std::vector<std::string> ListenersExemptFromClientAuth(const ProcessSettings& settings);

}  // namespace weir::access
