// SPDX-License-Identifier: Apache-2.0
// The program of the Jobs that set up a secured cluster on Kubernetes. The images have no shell.
#include <gflags/gflags.h>

#include <iostream>
#include <sstream>
#include <string>
#include <vector>

#include "cli/connection/secret_input.h"
#include "cli/locate/api_server.h"
#include "cli/setup/bootstrap.h"
#include "cli/setup/secrets.h"
#include "common/host/posix/system_clock.h"

DEFINE_string(account, "/var/run/secrets/kubernetes.io/serviceaccount",
              "secrets: the directory that holds token and ca.crt.");
DEFINE_string(pod_namespace, "", "secrets: the namespace, which also names the cluster.");
DEFINE_string(node_hosts, "", "secrets: the names and addresses of the storage nodes.");
DEFINE_string(controller_hosts, "", "secrets: the names of the controllers.");
DEFINE_bool(migrating, false, "secrets: pods without TLS may be running.");
DEFINE_string(password_file, "", "bootstrap: the password of admin.");
DEFINE_string(state_file, "", "bootstrap: a file that lasts as long as the pod.");

namespace weir::setup {
namespace {

constexpr int kFailed = 1;
constexpr int kRefused = 2;

std::vector<std::string> SplitHosts(const std::string& list) {
  std::vector<std::string> hosts;
  std::istringstream stream(list);
  for (std::string each; std::getline(stream >> std::ws, each, ',');) {
    if (!each.empty()) hosts.push_back(each);
  }
  return hosts;
}

Result<std::string> AskInNamespace(locate::Verb verb, const std::string& path,
                                   const std::string& json) {
  return locate::AskApiServer(FLAGS_account,
                              "/api/v1/namespaces/" + FLAGS_pod_namespace + "/" + path, verb, json);
}

Result<void> Run(const std::vector<std::string>& words) {
  if (words == std::vector<std::string>{"secrets"} && !FLAGS_pod_namespace.empty()) {
    return EnsureSecrets({.cluster = FLAGS_pod_namespace,
                          .node_hosts = SplitHosts(FLAGS_node_hosts),
                          .controller_hosts = SplitHosts(FLAGS_controller_hosts),
                          .password = cli::GenerateSecret(),
                          .now = host::SystemClock().WallNow(),
                          .uses_cert_manager = gflags::BoolFromEnv("CERT_MANAGER", false),
                          .is_migrating = FLAGS_migrating},
                         AskInNamespace);
  }
  if (!words.empty() && words[0] == "bootstrap" && !FLAGS_password_file.empty() &&
      !FLAGS_state_file.empty()) {
    return Bootstrap({.options = {words.begin() + 1, words.end()},
                      .password_file = FLAGS_password_file,
                      .state_file = FLAGS_state_file});
  }
  return Fail(Error::Kind::kInvalid, gflags::ProgramUsage());
}

}  // namespace
}  // namespace weir::setup

int main(int argc, char** argv) {
  gflags::SetUsageMessage(
      "usage:\n"
      "  weir-setup --pod_namespace=NAME --node_hosts=HOST,... --controller_hosts=HOST,... "
      "secrets\n"
      "    creates the missing Secrets; with the variable CERT_MANAGER=true, only the password\n"
      "  weir-setup --password_file=FILE --state_file=FILE -- bootstrap OPTION...\n"
      "    runs weir cluster init OPTION..., and creates admin if the cluster is new");
  gflags::ParseCommandLineFlags(&argc, &argv, true);
  const auto done = weir::setup::Run({argv + 1, argv + argc});
  if (done) return 0;
  std::cerr << "weir-setup: " << done.error().message << '\n';
  return done.error().kind == weir::Error::Kind::kInvalid ? weir::setup::kRefused
                                                          : weir::setup::kFailed;
}
