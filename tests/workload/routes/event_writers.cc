// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/routes/event_writers.h"

#include <chrono>
#include <utility>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "tests/kafka/coordinated/transactor.h"

namespace weir::workload {
namespace {

constexpr Duration kTransactionTimeout = std::chrono::milliseconds(1500);
constexpr int kKeys = 20;

std::optional<std::string_view> ViewOf(const std::optional<Bytes>& bytes) {
  return bytes.transform(&Bytes::view);
}

}  // namespace

EventWriters::EventWriters(cluster::Cluster& cluster, kafka::coordinated::Topic topic, int rate,
                           int transactors)
    : topic_(std::move(topic)),
      producer_(cluster.client_process().host(), cluster.routing(), {},
                [](const client::effect::Settled& /*batch*/) {}) {
  for (int i = 0; i <= transactors; ++i) {
    agents_.push_back(
        std::make_unique<Agent>(cluster.client_process().host(), cluster.kafka_bootstrap()));
    Agent* agent = agents_.back().get();
    ++running_;
    host::Spawn(i == 0 ? WritePlainly(agent, rate)
                       : WriteTransactions(agent, topic_.name + "-writer-" + std::to_string(i)),
                [this] { --running_; });
  }
}

client::Record EventWriters::DrawEvent(Agent& agent) {
  const std::string kind(1, static_cast<char>(agent.Draw('a', 'd')));
  std::string value =
      R"({"kind":")" + kind + R"(","amount":)" + std::to_string(agent.Draw(10, 99)) + "}";
  if (agent.OneIn(8)) value.pop_back();
  client::Record event{
      .value = Bytes::FromString(std::move(value)),
      .timestamp = {agent.host().clock.WallNow().ms - agent.Draw(0, 1000)},
      .headers = {{.key = "id", .value = Bytes::FromString(std::to_string(++last_id_))}}};
  if (!agent.OneIn(5)) event.key = Bytes::FromString("key-" + std::to_string(agent.Draw(1, kKeys)));
  if (agent.OneIn(6)) event.headers.push_back({.key = "urgent", .value = Bytes::FromString("yes")});
  return event;
}

Bytes EventWriters::DrawBatch(Agent& agent) {
  records::BatchBuilder builder;
  for (int left = agent.Draw(1, 6); left > 0; --left) {
    const client::Record event = DrawEvent(agent);
    std::vector<records::Header> headers;
    headers.reserve(event.headers.size());
    for (const client::Header& each : event.headers) {
      headers.push_back({.key = each.key, .value = ViewOf(each.value)});
    }
    builder.Add(event.timestamp, ViewOf(event.key), ViewOf(event.value), headers);
  }
  Bytes batch = builder.Build();
  if (!agent.OneIn(3)) return batch;
  return records::Repacked(records::ParseHeader(batch.view()).value(),
                           batch.view().substr(records::kHeaderBytes), records::Compression::kLz4,
                           codec::kUsualLevel);
}

host::Task<void> EventWriters::WritePlainly(Agent* agent, int rate) {
  while (!has_ended_) {
    producer_.Send(topic_.name, DrawEvent(*agent));
    co_await agent->Sleep(Duration(std::chrono::seconds(1)) / rate);
  }
}

host::Task<void> EventWriters::WriteTransactions(Agent* agent, std::string id) {
  kafka::coordinated::Transactor transactor(*agent, std::move(id), kTransactionTimeout);
  while (!has_ended_) {
    if (!transactor.is_ready()) co_await transactor.Init();
    bool is_written = true;
    for (int left = agent->Draw(1, 3); left > 0 && is_written; --left) {
      const PartitionIndex partition(agent->Draw(0, topic_.partitions - 1));
      const auto first = co_await transactor.ProduceBatch(topic_, partition, DrawBatch(*agent));
      is_written = first.has_value();
    }
    if (is_written) co_await (agent->OneIn(3) ? transactor.Abort() : transactor.Commit());
    co_await agent->Sleep(std::chrono::milliseconds(agent->Draw(0, 400)));
  }
  // Ends a transaction that is still open.
  co_await transactor.Init();
}

}  // namespace weir::workload
