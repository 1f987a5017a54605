// SPDX-License-Identifier: Apache-2.0
// Streams and long polls, which outlast the check that admitted them. Each is ended as soon as its
// user is deleted, its token expires, or it loses a permission. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "common/access/grpc/rules/requirement.h"
#include "common/access/security_services.h"
#include "common/base/callback.h"
#include "common/host/host.h"

namespace weir::access {

using CurrentImage = std::function<const metadata::Image&()>;

struct OpenCall {
  host::Caller caller;
  std::string method;
  Requirements requirements;
  // Called at most once.
  std::function<void(host::CallStatus)> revoke;
};

class OpenCalls {
 public:
  // `security` outlives it.
  OpenCalls(host::Host host, SecurityServices& security, CurrentImage image);
  ~OpenCalls();

  // The call is watched for as long as somebody holds the result, which may outlive this.
  [[nodiscard]] std::shared_ptr<OpenCall> Watch(OpenCall call);

 private:
  struct Held;
  struct Entry {
    std::weak_ptr<OpenCall> call;
    host::Strand::TimerId expiry = 0;
  };

  void ScheduleExpiry(uint64_t id, const security::Identity& identity);
  void CheckAll();
  void Check(uint64_t id);
  host::CallStatus StatusOf(const OpenCall& call) const;
  void Forget(uint64_t id);

  const host::Host host_;
  SecurityServices& security_;
  const CurrentImage image_;
  std::map<uint64_t, Entry> entries_;
  uint64_t last_id_ = 0;
  const std::shared_ptr<const void> subscription_;
  Lifetime lifetime_;
};

}  // namespace weir::access
