// SPDX-License-Identifier: Apache-2.0
#include "cli/command/cluster.h"

#include <algorithm>
#include <iostream>

#include "cli/command/watch.h"
#include "cli/output/yaml.h"
#include "cli/profile/destination.h"
#include "common/base/uuid.h"
#include "common/host/posix/process.h"
#include "common/text/nearest.h"

namespace weir::cli {

Cluster::Cluster(host::Host at, std::vector<std::string> endpoints, const Common& common)
    : host(at),
      patience{.overall = std::chrono::seconds(common.timeout_seconds),
               .attempt = std::chrono::seconds(5)},
      routing(at, std::move(endpoints)),
      admin(at, routing, patience) {}

int RunOnHost(const std::function<host::Task<int>(host::Host)>& command) {
  // Never destroyed: the process ends with calls under way, and nobody hears of them.
  auto* world = new host::PosixHost({.root = ".", .client_id = "weir"});
  int code = kFailed;
  world->loop().Post([&] {
    host::Spawn<int>(command(world->host()), [&, world](int returned) {
      code = returned;
      world->loop().Stop();
    });
  });
  world->loop().Run();
  return code;
}

int RunOnCluster(const Common& common, const std::function<host::Task<int>(Cluster&)>& command) {
  const auto meant = FindDestination(common.bootstrap, common.profile);
  if (!meant) return Complain(meant.error().message, kUsage);
  if (meant->is_stopped) return Complain(kDevIsStopped);
  return RunOnHost([&](host::Host at) {
    auto* cluster = new Cluster(at, meant->endpoints, common);
    if (!common.watch) return command(*cluster);
    return Watch(at, common, [&command, cluster] { return command(*cluster); });
  });
}

host::Task<void> Pause(host::Host at, Duration duration) {
  co_await host::AwaitDone(
      [&](auto done) { at.strand.RunAt(at.clock.Now() + duration, std::move(done)); });
}

int Complain(const std::string& what, int code) {
  std::cerr << Terminal::Errors().Painted(Colour::kRed, "weir:") << ' ' << what << std::endl;
  return code;
}

int Complain(const client::Failure& failure) {
  std::string reason = failure.reason.empty() ? "" : " (" + failure.reason + ")";
  if (failure.code == host::StatusCode::kUnavailable && failure.reason.empty()) {
    return Complain("the cluster cannot be reached: " + failure.message +
                    "\nDoes it run, and is that its gRPC port (not Kafka's)? Which cluster is "
                    "meant: weir profile current");
  }
  if (failure.code == host::StatusCode::kUnimplemented && failure.reason.empty()) {
    return Complain("that is not served there: " + failure.message +
                    "\nIs it a storage node, and as new as this program? See: weir version");
  }
  return Complain(failure.message + reason);
}

host::Task<int> ComplainOfTopic(Cluster& cluster, std::string topic, client::Failure failure) {
  if (failure.reason != "UNKNOWN_TOPIC_OR_PARTITION") co_return Complain(failure);
  auto all = co_await host::Await<client::Outcome<weir::log::v1::LocateResponse>>(
      [&](auto done) { cluster.routing.Locate({}, 0, cluster.patience, std::move(done)); });
  std::vector<std::string> names;
  if (all) {
    for (const auto& each : all->topics()) names.push_back(each.name());
  }
  // Then it is something else of that name that is unknown: one of its partitions.
  if (std::ranges::find(names, topic) != names.end()) co_return Complain(failure.message);
  std::string words = "there is no topic " + topic;
  auto nearest = Nearest(topic, names);
  words +=
      nearest ? "; did you mean " + *nearest + "?" : "; create it with: weir topic create " + topic;
  co_return Complain(words);
}

void Print(const Common& common, const Listing& listing) {
  if (common.for_programs()) return PrintObject(common, listing.ToJson());
  listing.PrintText(std::cout, Terminal::Output(), common.format == Format::kWide);
}

void PrintObject(const Common& common, const Json& object) {
  if (!common.for_programs()) return PrintSheet(std::cout, object, Terminal::Output());
  std::cout << (common.format == Format::kYaml ? YamlOf(object) : Dumped(object)) << std::endl;
}

void PrintHeading(const std::string& heading) {
  std::cout << Terminal::Output().Painted(Colour::kBold, heading) << '\n'
            << std::string(heading.size(), '=') << '\n';
}

std::string IdText(const std::string& bytes) {
  auto uuid = Uuid::FromBytes(bytes);
  return uuid ? uuid->ToString() : "";
}

}  // namespace weir::cli
