// SPDX-License-Identifier: Apache-2.0
#include "cli/records/producing.h"

#include <cstdio>
#include <ctime>
#include <iostream>

#include "cli/command/cluster.h"
#include "cli/words/quantity.h"

namespace weir::cli {
namespace {

constexpr Duration kProgressEvery = std::chrono::seconds(1);

int64_t Ms(Duration duration) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(duration).count();
}

int64_t PayloadOf(const client::Record& record) {
  return static_cast<int64_t>((record.key ? record.key->size() : 0) +
                              (record.value ? record.value->size() : 0));
}

std::string ClockTime(WallTime at) {
  std::time_t seconds = at.ms / 1000;
  std::tm parts{};
  localtime_r(&seconds, &parts);
  char text[32];
  std::snprintf(text, sizeof text, "%02d:%02d:%02d", parts.tm_hour, parts.tm_min, parts.tm_sec);
  return text;
}

}  // namespace

Producing::Producing(host::Host host, client::Routing& routing, Config config, InputThread& input)
    : host_(host),
      config_(std::move(config)),
      input_(input),
      producer_(host, routing,
                client::ProducerConfig{.acks = config_.acks, .compression = config_.compression},
                [this](const client::effect::Settled& settled) { Settled(settled); }) {}

void Producing::Run(Callback<void()> done) {
  done_ = std::move(done);
  started_ = host_.clock.Now();
  if (config_.progress) {
    host_.strand.RunAt(started_ + kProgressEvery, lifetime_.Bind([this] { ShowProgress(); }));
  }
  Fetch();
}

void Producing::Fetch() {
  if (fetching_ || input_over_) return;
  fetching_ = true;
  input_.Take(lifetime_.Bind([this](InputThread::Handful handful) {
    fetching_ = false;
    if (input_over_) return;
    Taken(std::move(handful));
    Pump();
    EndIfDone();
  }));
}

Result<void> Producing::Prepare(InputRecord& record) const {
  if (config_.key) record.key = config_.key;
  if (config_.kept_partitions == 0) {
    record.partition = config_.partition;
  } else if (record.partition >= PartitionIndex(config_.kept_partitions)) {
    return Fail(Error::Kind::kInvalid,
                "line " + std::to_string(record.line) +
                    " is not written: the topic has only the partitions 0 to " +
                    std::to_string(config_.kept_partitions - 1));
  }
  return config_.encoder.Encode(record);
}

void Producing::Taken(InputThread::Handful handful) {
  for (InputRecord& record : handful.records) {
    if (auto encoded = Prepare(record); !encoded) {
      handful.misread.emplace_back(record.line, std::move(encoded.error().message));
      continue;
    }
    uint64_t tag = delivery_.Read(record.line);
    waiting_.push_back({tag, std::move(record)});
  }
  for (auto& [line, why] : handful.misread) delivery_.Misread(line, std::move(why));
  input_over_ = handful.last;
  input_error_ = std::move(handful.error);
  Complain();
  if (delivery_.stopped()) Stop();
}

void Producing::Stop() {
  input_over_ = true;
  waiting_.clear();
}

void Producing::Complain() {
  for (const std::string& complaint : delivery_.TakeComplaints()) cli::Complain(complaint);
}

int64_t Producing::Allowed() const {
  if (config_.rate == 0) return INT64_MAX;
  // A twentieth of a second ahead, so that pacing does not make batches small.
  double seconds = std::chrono::duration<double>(host_.clock.Now() - started_).count() + 0.05;
  return static_cast<int64_t>(static_cast<double>(config_.rate) * seconds);
}

client::Record Producing::Made(Waiting next) const {
  const WallTime own_time = next.record.timestamp.value_or(host_.clock.WallNow());
  client::Record record{.timestamp = config_.timestamp.value_or(own_time),
                        .headers = std::move(next.record.headers),
                        .tag = next.tag};
  record.headers.insert(record.headers.end(), config_.headers.begin(), config_.headers.end());
  if (next.record.key) record.key = Bytes::FromString(std::move(*next.record.key));
  if (next.record.value) record.value = Bytes::FromString(std::move(*next.record.value));
  return record;
}

void Producing::Pump() {
  if (pumping_) return;
  pumping_ = true;
  int64_t allowed = Allowed();
  while (!waiting_.empty() && producer_.has_room() && sent_bytes_ < allowed) {
    const std::optional<PartitionIndex> partition = waiting_.front().record.partition;
    client::Record record = Made(std::move(waiting_.front()));
    waiting_.pop_front();
    ++sent_records_;
    sent_bytes_ += PayloadOf(record);
    producer_.Send(config_.topic, std::move(record), partition);
  }
  pumping_ = false;
  if (waiting_.empty()) {
    Fetch();
  } else if (producer_.has_room() && !pacing_) {
    pacing_ = true;
    host_.strand.RunAt(host_.clock.Now() + std::chrono::milliseconds(10), lifetime_.Bind([this] {
      pacing_ = false;
      Pump();
    }));
  }
}

void Producing::Settled(const client::effect::Settled& settled) {
  settled_records_ += static_cast<int64_t>(settled.batch->records.size());
  if (settled.answer) {
    for (const client::Record& record : settled.batch->records) {
      delivery_.Written(record.tag);
      ++acked_records_;
      acked_bytes_ += PayloadOf(record);
    }
    if (const Offset base = *settled.answer; base >= Offset(0) && config_.acks != 0) {
      auto& [first, last] = written_.try_emplace(settled.partition, base, base).first->second;
      first = std::min(first, base);
      last = std::max(last, base + (std::ssize(settled.batch->records) - 1));
    }
    pauses_.Acknowledged(settled.partition, settled.batch->opened, host_.clock.Now(),
                         host_.clock.WallNow());
  } else {
    last_failure_ = client::FailureOf(settled.answer.error());
    for (const client::Record& record : settled.batch->records) {
      delivery_.Failed(record.tag, settled.answer.error());
    }
    Complain();
    if (delivery_.stopped()) Stop();
  }
  // Not within the producer's call: it may be in the middle of a Send.
  host_.strand.Post(lifetime_.Bind([this] {
    Pump();
    EndIfDone();
  }));
}

void Producing::EndIfDone() {
  if (!input_over_ || !waiting_.empty()) return;
  if (settled_records_ < sent_records_) {
    producer_.Flush();
    return;
  }
  if (!done_) return;
  ended_ = host_.clock.Now();
  if (config_.progress) std::cerr << Summary() << std::endl;
  std::exchange(done_, nullptr)();
}

std::string Producing::Summary() const {
  Instant now = done_ ? host_.clock.Now() : ended_;
  const bool has_acks = config_.acks != 0;
  std::string line = std::to_string(acked_records_) + " records, " + FormatBytes(acked_bytes_) +
                     (has_acks ? " acknowledged" : " sent without confirmation");
  if (sent_records_ > acked_records_) {
    line += " of " + std::to_string(sent_records_) + (has_acks ? " records sent" : " records read");
  }
  double seconds = std::chrono::duration<double>(now - started_).count();
  if (seconds > 0) {
    line += ", " + FormatBytes(static_cast<int64_t>(static_cast<double>(acked_bytes_) / seconds)) +
            "/s";
  }
  if (auto longest = pauses_.longest()) {
    line += ", longest pause " + std::to_string(Ms(longest->length)) + " ms at " +
            ClockTime(longest->at);
  }
  return line;
}

std::string Producing::Positions() const {
  std::string lines;
  for (const auto& [partition, offsets] : written_) {
    const auto& [first, last] = offsets;
    lines += "partition " + std::to_string(partition.value()) +
             (first == last ? ", offset " : ", offsets " + std::to_string(first.value()) + " to ") +
             std::to_string(last.value()) + "\n";
  }
  return lines;
}

void Producing::ShowProgress() {
  if (!done_) return;
  std::cerr << Summary() << std::endl;
  host_.strand.RunAt(host_.clock.Now() + kProgressEvery,
                     lifetime_.Bind([this] { ShowProgress(); }));
}

std::string Producing::Trouble() const {
  if (!input_error_) return delivery_.failed() > 0 ? delivery_.Summary() : "";
  return input_error_->message + "; " + delivery_.Summary();
}

Json Producing::Report() const {
  Json pauses = Json::array();
  for (const PauseMeter::Pause& pause : pauses_.pauses()) {
    pauses.push_back({{"at_ms", pause.at.ms}, {"for_ms", Ms(pause.length)}});
  }
  Listing partitions({"partition", "first_offset", "last_offset"});
  for (const auto& [partition, offsets] : written_)
    partitions.Add({partition.value(), offsets.first.value(), offsets.second.value()});
  auto longest = pauses_.longest();
  return {{"acks", config_.acks},
          {"records", acked_records_},
          {"bytes", acked_bytes_},
          {"seconds", std::chrono::duration<double>(ended_ - started_).count()},
          {"longest_pause_ms", longest ? Ms(longest->length) : 0},
          {"pauses", pauses},
          {"retries", producer_.retries()},
          {"failed", delivery_.failed()},
          {"failures", delivery_.Failures()},
          {"partitions", partitions.ToJson()}};
}

}  // namespace weir::cli
