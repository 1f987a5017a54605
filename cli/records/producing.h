// SPDX-License-Identifier: Apache-2.0
// One run of `weir produce`: paces an input into a topic, counts what was acknowledged and how long
// nothing was. One strand.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/lines/delivery.h"
#include "cli/lines/pause_meter.h"
#include "cli/output/listing.h"
#include "cli/records/input_thread.h"
#include "cli/records/record_encoder.h"
#include "client/driver/producer.h"

namespace weir::cli {

class Producing {
 public:
  struct Config {
    std::string topic;
    int acks = -1;
    codec::Compression compression = codec::Compression::kNone;
    // None: by the key, or spread.
    std::optional<PartitionIndex> partition = std::nullopt;
    // None: when each record is read.
    std::optional<WallTime> timestamp = std::nullopt;
    std::vector<client::Header> headers = {};
    // Bytes per second; 0: as fast as it goes.
    int64_t rate = 0;
    // Lines about how it goes, on stderr.
    bool progress = false;
    RecordEncoder encoder = {};
    // Of every record.
    std::optional<std::string> key = std::nullopt;
    // Not 0: records keep the partitions that they name, of which the topic has so many.
    int32_t kept_partitions = 0;
  };

  Producing(host::Host host, client::Routing& routing, Config config, InputThread& input);

  // `done` comes when every record is settled. Lines that cannot be written are said at once.
  void Run(Callback<void()> done);

  bool failed() const { return delivery_.failed() > 0 || input_error_.has_value(); }
  // Why, in words; empty if all went well.
  std::string Trouble() const;
  // Of the last batch that was not written.
  const client::Failure& last_failure() const { return last_failure_; }
  // {records, bytes, seconds, longest_pause_ms, pauses, retries, failed, failures, partitions}.
  Json Report() const;
  std::string Summary() const;
  // As in "partition 0, offsets 5 to 9", with a line for each partition.
  std::string Positions() const;

 private:
  struct Waiting {
    uint64_t tag = 0;
    InputRecord record;
  };

  void Fetch();
  Result<void> Prepare(InputRecord& record) const;
  void Taken(InputThread::Handful handful);
  client::Record Made(Waiting next) const;
  void Stop();
  void Complain();
  void Pump();
  void Settled(const client::effect::Settled& settled);
  void EndIfDone();
  void ShowProgress();
  // How many bytes the rate allows to have been sent by now.
  int64_t Allowed() const;

  host::Host host_;
  const Config config_;
  InputThread& input_;
  client::Producer producer_;
  PauseMeter pauses_{std::chrono::milliseconds(200)};
  Callback<void()> done_;

  Delivery delivery_{/*has_acks=*/config_.acks != 0};
  std::deque<Waiting> waiting_;
  bool fetching_ = false;
  bool input_over_ = false;
  std::optional<Error> input_error_;
  client::Failure last_failure_;
  bool pacing_ = false;
  bool pumping_ = false;

  Instant started_;
  Instant ended_;
  int64_t sent_records_ = 0;
  int64_t sent_bytes_ = 0;
  int64_t settled_records_ = 0;
  int64_t acked_records_ = 0;
  int64_t acked_bytes_ = 0;
  // The first and the last offset that a leader has told.
  std::map<PartitionIndex, std::pair<Offset, Offset>> written_;
  Lifetime lifetime_;
};

}  // namespace weir::cli
