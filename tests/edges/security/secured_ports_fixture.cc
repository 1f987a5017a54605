// SPDX-License-Identifier: Apache-2.0
#include "tests/edges/security/secured_ports_fixture.h"

#include <glog/logging.h>
#include <google/protobuf/descriptor.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/util/json_util.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "common/host/login_check.h"
#include "common/host/posix/standard_methods.h"
#include "controller/controller.h"
#include "storage/storage_node.h"

namespace weir::edges {
namespace {

namespace protobuf = google::protobuf;

// Adds the built-in methods to each port as the real network does, and notes what is served.
class ObservedNetwork final : public host::Network {
 public:
  using Observe = std::function<void(const host::Endpoint&, host::Methods&)>;

  ObservedNetwork(host::Network& network, Observe observe)
      : network_(network), observe_(std::move(observe)) {}

  void Call(const host::Endpoint& to, const std::string& method, Pieces request, Duration timeout,
            Callback<void(host::CallStatus, Bytes)> done) override {
    network_.Call(to, method, std::move(request), timeout, std::move(done));
  }
  std::shared_ptr<host::Stream> Open(const host::Endpoint& to, const std::string& method,
                                     std::shared_ptr<host::StreamEvents> events) override {
    return network_.Open(to, method, std::move(events));
  }
  Result<host::Endpoint> Listen(const host::Endpoint& at, host::Methods methods) override {
    return network_.Listen(at, Complete(at, std::move(methods), /*is_client_port=*/false));
  }
  Result<host::Endpoint> ListenForClients(const host::Endpoint& at,
                                          host::Methods methods) override {
    return network_.Listen(at, Complete(at, std::move(methods), /*is_client_port=*/true));
  }
  Result<void> ListenBeside(const host::Endpoint& at, host::Methods methods) override {
    return network_.ListenBeside(at, std::move(methods));
  }
  void InterceptBuiltInMethods(host::Interceptor interceptor) override {
    interceptor_ = std::move(interceptor);
  }
  void SetServing(bool serving) override { network_.SetServing(serving); }

 private:
  host::Methods Complete(const host::Endpoint& at, host::Methods methods, bool is_client_port) {
    host::Methods built_in;
    host::AddStandardMethods(&built_in);
    methods.merge(interceptor_(std::move(built_in), is_client_port));
    // No network serves it. Without it, these tests show that each method's own guard refuses.
    methods.erase(host::kLoginCheck);
    observe_(at, methods);
    return methods;
  }

  host::Network& network_;
  const Observe observe_;
  host::Interceptor interceptor_ = [](host::Methods methods, bool) { return methods; };
};

// Null for a method whose .proto file is not linked.
const protobuf::Descriptor* RequestTypeOf(std::string method) {
  std::ranges::replace(method, '/', '.');
  const auto* declared =
      protobuf::DescriptorPool::generated_pool()->FindMethodByName(method.substr(1));
  return declared ? declared->input_type() : nullptr;
}

}  // namespace

SecuredPortsTest::SecuredPortsTest(security::Settings settings, size_t threads,
                                   std::shared_ptr<sim::SimBucket> bucket, int nodes)
    : cluster_(/*seed=*/7, {.nodes = nodes,
                            .threads = threads,
                            .security = std::move(settings),
                            .place_controller =
                                [this](const std::string& name, host::Host host, auto& config) {
                                  return Place(name, host, config.methods, config.security);
                                },
                            .place_node =
                                [this](const std::string& name, host::Host host, auto& config) {
                                  config.features.schemas.is_enabled = true;
                                  if (config.security.settings.protocols.contains("console")) {
                                    config.console.listen = name + ":9295";
                                  }
                                  return Place(name, host, config.methods, config.security);
                                },
                            .bucket = std::move(bucket)}) {}

host::Host SecuredPortsTest::Place(const std::string& name, host::Host host, host::Methods& methods,
                                   access::SecurityConfig& config) {
  config.audit_sink = &audit_;
  auto& introspection = introspections_[name];
  introspection = std::make_unique<telemetry::Introspection>(std::vector{host},
                                                             telemetry::Introspection::Config());
  methods = introspection->Methods();
  auto observe = [this](const host::Endpoint& at, host::Methods& served) {
    for (const auto& [path, method] : served) {
      served_[at][path] = std::holds_alternative<host::StreamMethod>(method);
    }
  };
  networks_.push_back(std::make_unique<ObservedNetwork>(host.network, observe));
  return {host.clock, host.strand,  host.disk, *networks_.back(), host.random,
          host.work,  host.sockets, host.tls,  host.objects,      host.outbound};
}

void SecuredPortsTest::SetUp() {
  ASSERT_TRUE(cluster_.Boot());
  for (auto& [name, introspection] : introspections_) {
    storage::StorageNode* node = cluster_.node(name);
    auto read = []() -> host::Task<telemetry::Reading> {
      co_return [](telemetry::Sheet&, telemetry::Detail) {};
    };
    ASSERT_TRUE(
        introspection->Start({.read = read, .is_ready = [] { return true; }},
                             node ? node->security() : cluster_.controller(name)->security()));
  }
  ASSERT_TRUE(cluster_.CreateTopic("orders", 1, 3, {}));
  ASSERT_TRUE(cluster_.CreateTopic("payroll", 1, 3, {}));
  ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(10)));
  ASSERT_TRUE(security_.AwaitNodes());
  AddCaller("anonymous", {});
}

void SecuredPortsTest::AddCaller(const std::string& name, sim::Credentials credentials) {
  cluster_.AddClient(name, std::move(credentials));
}

void SecuredPortsTest::AddUser(const std::string& name, std::vector<security::Acl> acls) {
  AddCaller(name, cluster::UserCertificate(name));
  for (security::Acl& acl : acls) acl.principal = "User:" + name;
  if (!acls.empty()) ASSERT_TRUE(security_.AddAcls(acls));
}

security::Acl SecuredPortsTest::May(security::Operation operation, security::Resource resource) {
  return cluster::Allow("", operation, resource);
}

std::string SecuredPortsTest::Request(const std::string& method, const std::string& text,
                                      const std::string& topic) {
  const protobuf::Descriptor* type = RequestTypeOf(method);
  CHECK(type != nullptr) << method;
  const std::unique_ptr<protobuf::Message> request(
      protobuf::MessageFactory::generated_factory()->GetPrototype(type)->New());
  CHECK(protobuf::TextFormat::ParseFromString(text, request.get())) << text;
  if (!topic.empty()) {
    request->GetReflection()->SetString(request.get(), type->FindFieldByName("topic_id"),
                                        cluster_.metadata().TopicNamed(topic)->id.ToBytes());
  }
  return request->SerializeAsString();
}

std::string SecuredPortsTest::ProbeOf(const std::string& method) {
  if (!method.starts_with("/weir.admin.") && !method.starts_with("/weir.log.")) return "";
  auto has = [type = RequestTypeOf(method)](const char* field) {
    return type->FindFieldByName(field) != nullptr;
  };
  if (method.starts_with("/weir.log."))
    return Request(method, "", has("topic_id") ? "payroll" : "");
  const std::string name = method.contains("Groups/")         ? "groups/payroll"
                           : method.contains("Queues/")       ? "queues/payroll"
                           : method.contains("Transactions/") ? "transactions/payroll"
                           : method.contains("Configs/")      ? "configs/topics/payroll"
                                                              : "topics/payroll";
  std::string text;
  if (has("name")) text += " name: '" + name + "'";
  if (has("parent")) text += " parent: '" + name + "'";
  if (has("topic")) text += " topic: 'payroll'";
  if (method.contains("Schema") && has("subject")) text += " subject: 'payroll-value'";
  if (has("principal")) text += " principal: 'User:admin'";
  if (has("validate_only")) text += " validate_only: true";
  return Request(method, text);
}

std::string SecuredPortsTest::JsonProbeOf(const std::string& method) {
  const std::unique_ptr<protobuf::Message> request(
      protobuf::MessageFactory::generated_factory()->GetPrototype(RequestTypeOf(method))->New());
  CHECK(request->ParseFromString(ProbeOf(method)));
  protobuf::util::JsonPrintOptions options;
  options.preserve_proto_field_names = true;
  std::string json;
  CHECK(protobuf::util::MessageToJsonString(*request, &json, options).ok());
  return json;
}

std::shared_ptr<Received> SecuredPortsTest::Open(const std::string& caller,
                                                 const host::Endpoint& to,
                                                 const std::string& method,
                                                 const std::string& request) {
  host::Network& network = cluster_.world().process(caller).host().network;
  auto received = std::make_shared<Received>();
  if (served_.at(to).at(method)) {
    // The network holds its events, and they must not hold the stream in turn.
    auto result =
        std::make_shared<std::pair<std::shared_ptr<Received>, std::shared_ptr<host::Stream>>>(
            received, network.Open(to, method, received));
    result->second->Send({Bytes::FromString(request)});
    received->stream = result->second.get();
    return {result, received.get()};
  }
  network.Call(to, method, {Bytes::FromString(request)}, std::chrono::minutes(2),
               [received](host::CallStatus status, Bytes response) {
                 if (status.ok()) received->OnMessage(std::move(response));
                 received->OnEnd(std::move(status));
               });
  return received;
}

Received SecuredPortsTest::Call(const std::string& caller, const host::Endpoint& to,
                                const std::string& method, const std::string& request) {
  const auto received = Open(caller, to, method, request);
  const bool is_stream = received->stream != nullptr;
  // A wrong password may be refused only after the longest delay of a login.
  cluster_.world().RunUntil([&] { return received->has_ended; },
                            std::chrono::seconds(is_stream ? 5 : 30));
  EXPECT_TRUE(is_stream || received->has_ended) << method;
  return *received;
}

Received SecuredPortsTest::CallAdmin(const std::string& caller, const std::string& method,
                                     const std::string& text) {
  const std::string path = "/weir.admin.v1." + method;
  return Call(caller, kClientPort, path, Request(path, text));
}

host::Endpoint SecuredPortsTest::ControllerPort() {
  return *cluster_.Resolve("active controller") + ":9190";
}

host::Endpoint SecuredPortsTest::LeaderOf(const std::string& topic) {
  const metadata::Image& image = cluster_.metadata();
  const NodeId leader =
      image.partitions.Find({image.TopicNamed(topic)->id, PartitionIndex(0)})->leader;
  return "node-" + std::to_string(leader.value()) + ":9292";
}

}  // namespace weir::edges
