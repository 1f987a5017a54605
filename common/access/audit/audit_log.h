// SPDX-License-Identifier: Apache-2.0
// Who did what, from where, and whether it was allowed. Each thread has one; it folds repeats, and
// hands its entries to the process's sink. One strand.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "common/host/host.h"
#include "common/security/acl.h"

namespace weir::access {

class AuditSink;

enum class AuditOutcome : uint8_t {
  kAllowed,
  kDenied,
  // Allowed only because authorization is not enforced yet.
  kWouldDeny,
};

// Never put a secret, or unbounded text of a peer, into an event.
struct AuthorizationEvent {
  const host::Caller& caller;
  // The Kafka API, the gRPC method or the HTTP path.
  std::string_view action;
  security::Operation operation;
  security::Resource resource;
  AuditOutcome outcome;
  // What decided; may be empty for kAllowed.
  std::string_view reason;
};

struct LoginEvent {
  // With its new identity if the login succeeded.
  const host::Caller& caller;
  // A SASL mechanism, "TLS", "Basic" or "Bearer".
  std::string_view mechanism;
  // The name that the peer claimed, if it got that far.
  std::string_view claimed_name;
  // Why it failed, for the operator; empty if it succeeded.
  std::string_view failure;
};

// A change that a client has asked for, as the process that makes it answered it.
struct ChangeEvent {
  const host::Caller& caller;
  std::string_view action;
  // The request, in one line and without secrets.
  std::string_view request;
  // Empty if it succeeded.
  std::string_view failure;
  // For what some clients do all the time: its repeats are folded.
  bool is_folded = false;
};

// Since the process started, whether or not there is a sink.
struct AuditCounts {
  int64_t logins = 0;
  int64_t failed_logins = 0;
  int64_t denials = 0;
  int64_t would_deny = 0;
  // Events that found a buffer full.
  int64_t dropped = 0;

  AuditCounts& operator+=(const AuditCounts& other);
  bool operator==(const AuditCounts&) const = default;
};

class AuditLog {
 public:
  // `sink` may be null. Failed logins and denials go to the service's log too, at a bounded rate.
  AuditLog(host::Host host, AuditSink* sink);
  ~AuditLog();

  void Record(const AuthorizationEvent& event);
  void Record(const LoginEvent& event);
  void Record(const ChangeEvent& event);
  bool records_changes() const;

  // Hands over what it holds at once; for a stop.
  void Flush();

  const AuditCounts& counts() const;

 private:
  class Buffer;
  const std::unique_ptr<Buffer> buffer_;
};

}  // namespace weir::access
