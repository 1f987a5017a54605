// SPDX-License-Identifier: Apache-2.0
// The keys of each kind of object. They are named like the options of the commands. Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "cli/manifest/format/object.h"

namespace weir::cli::manifest {

struct Key {
  enum class Form : uint8_t {
    kAclRules,
    kCertificates,
    kCount,
    kEndpoints,
    kFlag,
    kInterval,
    kLimits,
    kMechanism,
    kMembers,
    kOwner,
    kRate,
    kRouteRules,
    // It is written with "-file" or "-env" after its name.
    kSecret,
    kSettings,
    kText,
    kTexts,
    kUrl,
  };

  Kind kind;
  std::string_view name;
  Form form;
  // For a mirror: the field of MirrorSpec, MirrorSource or MirrorSecrets.
  std::string_view field = {};
};

// In the order of an export.
inline constexpr Key kKeys[] = {
    {Kind::kCluster, "id", Key::Form::kText},
    {Kind::kCluster, "config", Key::Form::kSettings},
    {Kind::kUser, "password", Key::Form::kSecret},
    {Kind::kRole, "members", Key::Form::kMembers},
    {Kind::kAcl, "allow", Key::Form::kAclRules},
    {Kind::kAcl, "deny", Key::Form::kAclRules},
    {Kind::kQuota, "limits", Key::Form::kLimits},
    {Kind::kTopic, "partitions", Key::Form::kCount},
    {Kind::kTopic, "replicas", Key::Form::kCount},
    {Kind::kTopic, "config", Key::Form::kSettings},
    {Kind::kQueue, "config", Key::Form::kSettings},
    {Kind::kGroup, "config", Key::Form::kSettings},
    {Kind::kMirror, "source", Key::Form::kEndpoints, "bootstrap_servers"},
    {Kind::kMirror, "source-tls", Key::Form::kFlag, "tls"},
    {Kind::kMirror, "source-ca", Key::Form::kCertificates, "ca_pem"},
    {Kind::kMirror, "source-cert", Key::Form::kCertificates, "certificate_pem"},
    {Kind::kMirror, "source-key", Key::Form::kSecret, "private_key"},
    {Kind::kMirror, "source-mechanism", Key::Form::kMechanism, "mechanism"},
    {Kind::kMirror, "source-user", Key::Form::kText, "user"},
    {Kind::kMirror, "source-password", Key::Form::kSecret, "password"},
    {Kind::kMirror, "source-token-url", Key::Form::kUrl, "token_url"},
    {Kind::kMirror, "source-token-scope", Key::Form::kText, "token_scope"},
    {Kind::kMirror, "source-sasl-extensions", Key::Form::kText, "sasl_extensions"},
    {Kind::kMirror, "source-registry", Key::Form::kUrl, "schema_registry_url"},
    {Kind::kMirror, "source-registry-user", Key::Form::kText, "schema_registry_user"},
    {Kind::kMirror, "source-registry-password", Key::Form::kSecret, "schema_registry_password"},
    {Kind::kMirror, "source-http-ca", Key::Form::kCertificates, "http_ca_pem"},
    {Kind::kMirror, "topics", Key::Form::kTexts, "topics"},
    {Kind::kMirror, "exclude-topics", Key::Form::kTexts, "excluded_topics"},
    {Kind::kMirror, "groups", Key::Form::kTexts, "groups"},
    {Kind::kMirror, "exclude-groups", Key::Form::kTexts, "excluded_groups"},
    {Kind::kMirror, "exclude-settings", Key::Form::kTexts, "excluded_settings"},
    {Kind::kMirror, "no-acls", Key::Form::kFlag, "exclude_acls"},
    {Kind::kMirror, "no-quotas", Key::Form::kFlag, "exclude_quotas"},
    {Kind::kMirror, "follow-deletions", Key::Form::kFlag, "follow_deletions"},
    {Kind::kMirror, "skip-expired", Key::Form::kFlag, "skip_expired"},
    {Kind::kMirror, "skip-expired-topics", Key::Form::kTexts, "skip_expired_topics"},
    {Kind::kMirror, "throttle", Key::Form::kRate, "bytes_per_second"},
    {Kind::kMirror, "replication-factor", Key::Form::kCount, "replication_factor"},
    {Kind::kMirror, "sync-interval", Key::Form::kInterval, "sync_interval_ms"},
    {Kind::kRoute, "source", Key::Form::kText},
    {Kind::kRoute, "rules", Key::Form::kRouteRules},
    {Kind::kRoute, "invalid-target", Key::Form::kText},
    {Kind::kRoute, "from-beginning", Key::Form::kFlag},
    {Kind::kRoute, "owner", Key::Form::kOwner},
    {Kind::kRoute, "pattern-version", Key::Form::kCount},
};

}  // namespace weir::cli::manifest
