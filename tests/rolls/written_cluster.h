// SPDX-License-Identifier: Apache-2.0
// A simulated cluster that is written to, and of which all is read back in the end.
#pragma once

#include <glog/logging.h>
#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "controller/controller.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster.h"
#include "tests/rolls/pods.h"
#include "tests/workload/producing.h"

namespace weir::rolls {

using std::chrono::milliseconds;
using std::chrono::seconds;

class WrittenCluster : public testing::TestWithParam<uint64_t>, private google::LogSink {
 protected:
  WrittenCluster();
  ~WrittenCluster() override;

  // What a process is started with, and where.
  virtual host::Host PlaceController(const std::string&, host::Host host,
                                     controller::ControllerConfig&) {
    return host;
  }
  virtual host::Host PlaceNode(const std::string&, host::Host host, storage::StorageNodeConfig&) {
    return host;
  }

  // With the topic "orders".
  void Boot();
  // Makes a topic of three replicas, of which two must be in sync, and writes on to it.
  void Write(const std::string& topic, int partitions = 3);
  void EndWriting();
  void ExpectNothingLost();

  sim::World& world() { return cluster_.world(); }
  bool Within(Duration time, const std::function<bool()>& holds) {
    return world().RunUntil(holds, time);
  }
  // SIGTERM: the process ends when it sees fit.
  void Terminate(const std::string& name);
  bool Runs(const std::string& name) { return world().process(name).alive(); }
  bool IsReady(const std::string& name);
  // By any process.
  bool WasLogged(const std::string& words) const { return log_.contains(words); }

  struct Writing {
    checker::History history;
    std::unique_ptr<workload::Producing> producing;
  };

  Pods pods_;
  cluster::Cluster cluster_;
  std::map<std::string, Writing> writing_;

 private:
  void send(google::LogSeverity, const char*, const char*, int, const google::LogMessageTime&,
            const char* message, size_t size) override {
    log_.append(message, size).push_back('\n');
  }
  void ReadBack(const std::string& topic, checker::History& history);

  std::string log_;
};

}  // namespace weir::rolls
