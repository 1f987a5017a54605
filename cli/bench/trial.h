// SPDX-License-Identifier: Apache-2.0
// One run of load against a topic, over Weir's own client. One strand.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "cli/bench/measurement.h"
#include "cli/bench/schedule.h"
#include "cli/command/cluster.h"
#include "client/driver/consumer.h"
#include "client/driver/producer.h"

namespace weir::cli {

class Trial {
 public:
  enum class Kind { kProduce, kConsume, kEndToEnd };
  struct Config {
    Kind kind = Kind::kProduce;
    std::string topic;
    Schedule schedule;
    size_t record_bytes = 0;
    client::ProducerConfig producer;
  };
  // What the value of a record begins with, end to end: others may write to the topic too.
  struct Stamp {
    uint64_t trial;
    Duration due;
  };

  // Starts it. `ends`: of the topic's partitions, before anything is written.
  Trial(Cluster& cluster, Config config, const std::map<PartitionIndex, Offset>& ends);

  // Sends no more, and is over when what was sent has arrived.
  void Stop() { is_stopped_ = true; }
  bool IsOver() const;
  // Empty: all went as it was asked.
  std::string Trouble() const;

  Duration elapsed() const { return cluster_.host.clock.Now() - started_; }
  const Measurement& measured() const { return measured_; }

 private:
  void PumpAt(Duration at);
  void Pump();
  Bytes ValueDueAt(Duration due) const;
  void Settled(const client::effect::Settled& settled);
  void Consumed(const std::vector<client::ReadRecord>& records);
  void CameBack(const std::vector<client::ReadRecord>& records);
  bool IsStuck() const;
  void Fail(const Refusal& refusal, const char* operation);

  Cluster& cluster_;
  const Config config_;
  const uint64_t id_;
  // Values are slices of it.
  const Bytes noise_;
  const Instant started_;
  std::optional<client::Producer> producer_;
  std::optional<client::Consumer> consumer_;
  Measurement measured_;
  int64_t sent_ = 0;
  // Since when something is owed, and nothing has come.
  Duration waiting_since_{};
  bool is_pump_set_ = false;
  bool is_stopped_ = false;
  bool is_behind_ = false;
  std::string failure_;
  Lifetime lifetime_;
};

}  // namespace weir::cli
