// SPDX-License-Identifier: Apache-2.0
// A client in one simulated process, and a scripted broker in another.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <utility>

#include "storage/kafka/client/client.h"
#include "storage/kafka/client/testing/scripted_broker.h"

namespace weir::kafka::client {

// "ok", or the code and the message.
template <class T>
std::string TextOf(const Answer<T>& answer) {
  return answer ? "ok" : (std::ostringstream() << answer.error()).str();
}

class ClientFixture : public testing::Test {
 protected:
  template <class T>
  using Pending = std::shared_ptr<std::optional<T>>;

  template <class T>
  Pending<T> Start(host::Task<T> task) {
    auto result = std::make_shared<std::optional<T>>();
    host::Spawn<T>(std::move(task), [result](T value) { result->emplace(std::move(value)); });
    EXPECT_FALSE(result->has_value()) << "the task has not waited";
    return result;
  }
  template <class T>
  T Finish(const Pending<T>& result) {
    CHECK(world_.RunUntil([&] { return result->has_value(); }, std::chrono::minutes(5)));
    return std::move(**result);
  }
  template <class T>
  T Run(host::Task<T> task) {
    return Finish(Start(std::move(task)));
  }

  Client NewClient() { return {node_.host(), config_}; }
  // How a connection of a new client fares.
  std::string Outcome() { return TextOf(Run(NewClient().Connect(broker_.address()))); }
  ConnectionPtr Connected() { return Run(NewClient().Connect(broker_.address())).value(); }

  sim::World world_{1};
  sim::Process& node_ = world_.AddProcess("node");
  ScriptedBroker broker_{world_, "a"};
  Config config_{.bootstrap_servers = {"a:9092"}, .client_id = "test", .cluster_id = "source"};
};

}  // namespace weir::kafka::client
