// SPDX-License-Identifier: Apache-2.0
// What a real service needs for its security beside the edges: certificates, identity providers,
// the audit writer, and the metrics and health reports about them. On the first strand.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/access/process/audit_writer.h"
#include "common/access/process/process_settings.h"
#include "common/access/security_config.h"
#include "common/host/deadline_timer.h"
#include "common/host/posix/transport_security.h"
#include "common/host/task.h"
#include "common/host/tls.h"
#include "common/telemetry/sheet.h"

namespace weir::access {

// For host::Service. kInvalid, with what to change.
Result<host::TransportSecurity> LoadTransportSecurity(const ProcessSettings& settings);

class ProcessSecurity {
 public:
  // What the service knows of its cluster. It outlives the running of the strand.
  struct Service {
    std::function<const metadata::Image&()> image;
    // Empty if none is known.
    std::function<host::Endpoint()> active_controller;
  };

  // Reads the secret of delegation tokens, and checks the audit file and the keytab. Warns of
  // listeners that are open to the network.
  static Result<std::unique_ptr<ProcessSecurity>> Open(host::Host host, ProcessSettings settings);

  // Valid for as long as this lives.
  SecurityConfig config();
  // Before the strand runs.
  void Start(Service service);

  // The series of `service`, and those about security.
  host::Task<telemetry::Reading> WithMetrics(host::Task<telemetry::Reading> service) const;

 private:
  ProcessSecurity(host::Host host, ProcessSettings settings,
                  std::shared_ptr<IdentityProviders> providers);

  std::vector<host::CertificateStatus> Certificates() const;
  // Tells the active controller of a change at once, and repeats the report before it expires.
  void Report();
  void ReportLater();

  host::Host host_;
  const ProcessSettings settings_;
  const std::shared_ptr<IdentityProviders> providers_;
  Service service_;
  AuditWriter audit_;
  // The last report that arrived, and where.
  std::string reported_;
  host::Endpoint reported_to_;
  Instant repeat_at_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::access
