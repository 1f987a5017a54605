// SPDX-License-Identifier: Apache-2.0
// A secured simulated cluster whose processes serve all that main() and the real network add to
// them, and callers with different credentials. It has the topics orders and payroll.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/access/audit/audit_sink.h"
#include "common/access/security_config.h"
#include "common/edge/refusal_status.h"
#include "common/telemetry/introspection.h"
#include "tests/cluster/recorded_audit.h"
#include "tests/cluster/security_admin.h"

namespace weir::edges {

// What a call or a stream has brought so far.
struct Received : host::StreamEvents {
  void OnMessage(Bytes message) override { messages.push_back(message.ToString()); }
  void OnEnd(host::CallStatus ended_with) override {
    status = std::move(ended_with);
    has_ended = true;
  }

  std::string reason() const { return edge::ReasonOf(status).reason; }
  bool is_denied() const { return status.code == host::StatusCode::kPermissionDenied; }
  bool is_unauthenticated() const { return status.code == host::StatusCode::kUnauthenticated; }
  // The guard has let it through, whatever the method then said.
  bool is_admitted() const { return !is_denied() && !is_unauthenticated(); }

  template <class Message>
  Message As(size_t index = 0) const {
    Message message;
    EXPECT_TRUE(index < messages.size() && message.ParseFromString(messages[index])) << status;
    return message;
  }

  host::CallStatus status;
  std::vector<std::string> messages;
  bool has_ended = false;
  // Null for a unary call. It lives as long as the result of Open.
  host::Stream* stream = nullptr;
};

class SecuredPortsTest : public testing::Test {
 protected:
  // By endpoint and method: whether it is a stream.
  using Served = std::map<host::Endpoint, std::map<std::string, bool>>;

  static constexpr char kClientPort[] = "node-1:9292";
  static constexpr char kInternalPort[] = "node-1:9293";
  // The process of the super user.
  static constexpr char kAdmin[] = "client";

  explicit SecuredPortsTest(security::Settings settings = cluster::SecuredSettings(),
                            size_t threads = 1, std::shared_ptr<sim::SimBucket> bucket = nullptr,
                            int nodes = 3);
  void SetUp() override;

  // Each adds a process of that name, which Call and Open then take as the caller.
  void AddCaller(const std::string& name, sim::Credentials credentials);
  // With a certificate. The ACLs' principals are set here.
  void AddUser(const std::string& name, std::vector<security::Acl> acls = {});
  static security::Acl May(security::Operation operation, security::Resource resource);

  // A serialized request of `method`, from Protobuf's text format. `topic` fills its topic_id.
  std::string Request(const std::string& method, const std::string& text,
                      const std::string& topic = "");
  // A request that concerns payroll, or a group, id or user other than the caller's own, and that
  // changes as little as it can.
  std::string ProbeOf(const std::string& method);
  std::string JsonProbeOf(const std::string& method);

  // Sends one message, and does not wait.
  std::shared_ptr<Received> Open(const std::string& caller, const host::Endpoint& to,
                                 const std::string& method, const std::string& request);
  // Waits for the end, or for some seconds.
  Received Call(const std::string& caller, const host::Endpoint& to, const std::string& method,
                const std::string& request);
  // At a node's client port; `method` is such as "Topics/GetTopic".
  Received CallAdmin(const std::string& caller, const std::string& method, const std::string& text);
  void Wait(Duration duration) { cluster_.world().RunFor(duration); }

  host::Endpoint ControllerPort();
  host::Endpoint LeaderOf(const std::string& topic);

  Served served_;
  cluster::RecordedAudit audit_;
  std::map<std::string, std::unique_ptr<telemetry::Introspection>> introspections_;

 private:
  host::Host Place(const std::string& name, host::Host host, host::Methods& methods,
                   access::SecurityConfig& config);

  std::vector<std::unique_ptr<host::Network>> networks_;

 protected:
  // Last, because its processes use the members above.
  cluster::Cluster cluster_;
  cluster::SecurityAdmin security_{cluster_};
};

}  // namespace weir::edges
