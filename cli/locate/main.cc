// SPDX-License-Identifier: Apache-2.0
// Runs before a storage node in its pod, and writes down what only Kubernetes' API server knows.
// A program of its own, so that the node holds no token and starts again without that server.
#include <gflags/gflags.h>

#include <chrono>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <thread>

#include "cli/locate/api_server.h"
#include "cli/locate/location.h"

DEFINE_string(out, "", "The file to write, which the storage node reads as its --config.");
DEFINE_string(account, "/var/run/secrets/kubernetes.io/serviceaccount",
              "The folder that holds token and ca.crt.");
DEFINE_uint32(wait_s, 300, "For how long to wait for what is missing, such as a load balancer.");

namespace weir::locate {
namespace {

constexpr int kFailed = 1;
constexpr int kUsage = 2;
constexpr std::chrono::seconds kAskAgain(1);

int Complain(const std::string& words, int code) {
  std::cerr << "weir-locate: " << words << std::endl;
  return code;
}

std::string Variable(const char* name) {
  const char* value = std::getenv(name);
  return value ? value : "";
}

Result<std::string> AskServer(const std::string& path) { return AskApiServer(FLAGS_account, path); }

Result<std::string> LocatePatiently(const Question& question) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(FLAGS_wait_s);
  std::string said;
  while (true) {
    auto settings = Locate(question, AskServer);
    if (settings || std::chrono::steady_clock::now() >= until) return settings;
    if (said != settings.error().message) {
      said = settings.error().message;
      std::cerr << "waiting: " << said << std::endl;
    }
    std::this_thread::sleep_for(kAskAgain);
  }
}

int Run() {
  for (const char* name :
       {"KUBERNETES_SERVICE_HOST", "POD_NAME", "POD_NAMESPACE", "POD_IP", "NODE_NAME"}) {
    if (!Variable(name).empty()) continue;
    return Complain(std::string(name) + " is not set: run this as a pod's init container", kUsage);
  }
  const auto settings = LocatePatiently({.pod = {.name = Variable("POD_NAME"),
                                                 .name_space = Variable("POD_NAMESPACE"),
                                                 .ip = Variable("POD_IP"),
                                                 .machine = Variable("NODE_NAME")},
                                         .rack_label = Variable("RACK_LABEL"),
                                         .outside_service = Variable("OUTSIDE_SERVICE"),
                                         .outside_host = Variable("OUTSIDE_HOST"),
                                         .inside_listeners = Variable("INSIDE_LISTENERS")});
  if (!settings) return Complain(settings.error().message, kFailed);
  if (!(std::ofstream(FLAGS_out) << *settings << std::flush)) {
    return Complain(FLAGS_out + " cannot be written: put it on a volume", kFailed);
  }
  std::cout << *settings;
  return 0;
}

}  // namespace
}  // namespace weir::locate

int main(int argc, char** argv) {
  // Variables rather than flags: patches of a pod merge those by name, and replace arguments whole.
  gflags::SetUsageMessage(
      "writes a storage node's rack and outside address to --out, as these variables ask:\n"
      "  RACK_LABEL       the label of the pod's machine that is its rack\n"
      "  OUTSIDE_SERVICE  the NodePort or LoadBalancer Service that leads to this pod alone\n"
      "  OUTSIDE_HOST     what clients are told instead of that Service's address");
  gflags::ParseCommandLineFlags(&argc, &argv, true);
  if (argc > 1 || FLAGS_out.empty()) {
    return weir::locate::Complain("say --out=FILE; see --help", weir::locate::kUsage);
  }
  return weir::locate::Run();
}
