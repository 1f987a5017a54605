// SPDX-License-Identifier: Apache-2.0
// Accepts Kerberos logins with MIT's GSSAPI library. Its calls block on files.
#pragma once

#include <memory>
#include <string>

#include "common/access/authentication/identity_providers.h"
#include "common/base/error.h"
#include "common/security/settings.h"

namespace weir::access {

// The default realm of krb5.conf, or else that of the service's key. kInvalid, with what to change,
// if the keytab cannot be read or has no key of the service.
Result<std::string> CheckKeytab(const security::KerberosSettings& settings);

// Each login reads the keytab again, so that new keys need no restart.
std::unique_ptr<KerberosAcceptor> NewMitAcceptor(security::KerberosSettings settings);

}  // namespace weir::access
