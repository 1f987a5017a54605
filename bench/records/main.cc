// SPDX-License-Identifier: Apache-2.0
// Loads one topic and prints one line of JSON. records.py starts the clusters, and compares.
#include <gflags/gflags.h>
#include <glog/logging.h>
#include <sys/resource.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstring>
#include <functional>
#include <latch>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <thread>
#include <vector>

#include "bench/lean/values.h"
#include "bench/records/peer.h"

DEFINE_string(peer, "weir", "weir, or kafka: any broker of that protocol.");
DEFINE_string(bootstrap, "", "Where the cluster is, host:port,host:port.");
DEFINE_string(topic, "", "An existing topic.");
DEFINE_string(mode, "fill", "fill: as fast as it goes; pace: --rate; read: all that is there.");
DEFINE_double(seconds, 20, "How long to send.");
DEFINE_int64(bytes, 0, "With fill: end after so many bytes; 0: after --seconds.");
DEFINE_int64(rate, 2000, "With pace: records a second.");
DEFINE_int64(record_bytes, 1024, "Of each value.");
DEFINE_double(linger_ms, 5, "How long a batch waits for company.");
DEFINE_int64(batch_bytes, 256 << 10, "How large a batch grows.");
DEFINE_int32(producers, 1, "So many producers send in turns.");
DEFINE_int32(keys, 0, "So many keys take turns, and choose the partitions; 0: records have none.");
DEFINE_bool(idempotent, true, "With kafka: enable.idempotence.");
DEFINE_string(settings, "", "With kafka: more settings of librdkafka, key=value,key=value.");
DEFINE_bool(client_defaults, false, "With kafka: give the producer no settings but --settings.");
DEFINE_bool(json_values, false, "With fill: send JSON, which compresses, instead of random bytes.");
DEFINE_double(read_seconds, 0, "With read and kafka: stop after this time; 0: at the end.");
DEFINE_uint32(consumers, 0,
              "With pace and kafka: so many consumers follow, and records are timed until each "
              "consumer has them.");
DEFINE_string(group, "",
              "The consumers share the partitions in this group. Empty: each reads all.");
DEFINE_double(warm_seconds, 2, "With pace: what is sent before this is not counted.");

namespace weir::bench {
namespace {

using Clock = std::chrono::steady_clock;

double SecondsSince(Clock::time_point then) {
  return std::chrono::duration<double>(Clock::now() - then).count();
}

double CpuSeconds() {
  rusage usage;
  getrusage(RUSAGE_SELF, &usage);
  auto seconds = [](const timeval& t) {
    return static_cast<double>(t.tv_sec) + static_cast<double>(t.tv_usec) / 1e6;
  };
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

// From when a record was due until it was acknowledged. Tags are numbers from 0 on.
class Latencies {
 public:
  void Due(Clock::time_point at) {
    std::lock_guard lock(mutex_);
    due_.push_back(at);
  }
  void Settled(uint64_t tag, bool acknowledged) {
    auto now = Clock::now();
    std::lock_guard lock(mutex_);
    longest_gap_ = std::max(longest_gap_, now - last_);
    last_ = now;
    if (acknowledged) {
      took_.emplace_back(tag, now - due_[tag]);
    } else {
      ++failed_;
    }
  }
  void Start() { last_ = Clock::now(); }

  // Of the records from `first` up to `end`.
  double Quantile(double part, uint64_t first, uint64_t end) {
    std::lock_guard lock(mutex_);
    std::vector<Clock::duration> some;
    for (const auto& [tag, took] : took_) {
      if (tag >= first && tag < end) some.push_back(took);
    }
    if (some.empty()) return 0;
    auto at = some.begin() + static_cast<int64_t>(part * static_cast<double>(some.size() - 1));
    std::ranges::nth_element(some, at);
    return std::chrono::duration<double, std::milli>(*at).count();
  }
  uint64_t acknowledged() {
    std::lock_guard lock(mutex_);
    return took_.size();
  }
  uint64_t failed() {
    std::lock_guard lock(mutex_);
    return failed_;
  }
  double longest_gap_ms() {
    std::lock_guard lock(mutex_);
    return std::chrono::duration<double, std::milli>(longest_gap_).count();
  }

 private:
  std::mutex mutex_;
  std::vector<Clock::time_point> due_;
  std::vector<std::pair<uint64_t, Clock::duration>> took_;
  Clock::time_point last_;
  Clock::duration longest_gap_{};
  uint64_t failed_ = 0;
};

// Bytes that do not compress, made once.
std::string MakeValue() {
  std::mt19937_64 random(1);
  std::string value(static_cast<size_t>(FLAGS_record_bytes), '\0');
  for (char& c : value) c = static_cast<char>(random());
  return value;
}

std::unique_ptr<Peer> MakePeer(const PeerConfig& config, const Peer::Settled& settled) {
  return FLAGS_peer == "weir" ? MakeWeir(config, settled) : MakeKafka(config, settled);
}

// All that send, as one.
class Producers {
 public:
  Producers(const PeerConfig& config, const Peer::Settled& settled) {
    for (int i = 0; i < FLAGS_producers; ++i) peers_.push_back(MakePeer(config, settled));
  }
  void Send(uint64_t tag, std::string_view value) {
    std::string key;
    if (FLAGS_keys > 0) key = "key-" + std::to_string(tag % static_cast<uint64_t>(FLAGS_keys));
    peers_[tag % peers_.size()]->Send(tag, key, value);
  }
  void Drain() {
    for (const auto& peer : peers_) peer->Drain();
  }
  uint64_t requests() const {
    uint64_t all = 0;
    for (const auto& peer : peers_) all += peer->requests();
    return all;
  }

 private:
  std::vector<std::unique_ptr<Peer>> peers_;
};

void Print(const char* name, double value, const char* end = ", ") {
  std::printf("\"%s\": %.3f%s", name, value, end);
}

void PrintTotals(uint64_t records, uint64_t bytes, double seconds) {
  CHECK_GT(records, 0u);
  Print("records", static_cast<double>(records));
  Print("seconds", seconds);
  Print("mb_per_s", static_cast<double>(bytes) / 1e6 / seconds);
}

void Fill(const PeerConfig& config) {
  Producers peers(config, [](uint64_t tag, bool acknowledged) {
    CHECK(acknowledged) << "record " << tag << " was given up";
  });
  const std::string value = MakeValue();
  Values json(Values::Kind::kJson, value.size());
  // A client takes up to a second to find its leaders and get its id.
  peers.Send(0, value);
  peers.Drain();
  const auto start = Clock::now();
  uint64_t sent = 0;
  while (FLAGS_bytes > 0 ? static_cast<int64_t>(sent) * FLAGS_record_bytes < FLAGS_bytes
                         : SecondsSince(start) < FLAGS_seconds) {
    for (int i = 0; i < 64; ++i) peers.Send(++sent, FLAGS_json_values ? json.Next() : value);
  }
  peers.Drain();
  PrintTotals(sent, sent * value.size(), SecondsSince(start));
}

// From the first records to the last: to learn that there are no more takes a long poll.
void Read(const PeerConfig& config) {
  std::optional<Clock::time_point> start;
  double seconds = 0;
  uint64_t records = 0;
  uint64_t bytes = 0;
  MakePeer(config, nullptr)->Read([&](uint64_t more, uint64_t more_bytes) {
    if (!start) {
      start = Clock::now();
      return;
    }
    records += more;
    bytes += more_bytes;
    seconds = SecondsSince(*start);
  });
  PrintTotals(records, bytes, seconds);
}

uint64_t FirstTimedRecord() {
  return static_cast<uint64_t>(FLAGS_warm_seconds * static_cast<double>(FLAGS_rate));
}

void PrintLatencies(Latencies& latencies, uint64_t records) {
  const uint64_t first = FirstTimedRecord();
  const auto third = (records - first) / 3;
  Print("p50_ms", latencies.Quantile(0.5, first, records));
  Print("p99_ms", latencies.Quantile(0.99, first, records));
  Print("p999_ms", latencies.Quantile(0.999, first, records));
  Print("max_ms", latencies.Quantile(1, first, records));
  // Whether it grows: a soak compares them.
  Print("p999_first_third_ms", latencies.Quantile(0.999, first, first + third));
  Print("p999_last_third_ms", latencies.Quantile(0.999, records - third, records));
  Print("longest_gap_ms", latencies.longest_gap_ms());
}

// The consumers, each on a thread of its own. Each value begins with its record's tag.
class Consumers {
 public:
  // Returns when all have their partitions.
  Consumers(const PeerConfig& config, Latencies& deliveries) : deliveries_(deliveries) {
    std::latch ready(FLAGS_consumers);
    for (uint32_t i = 0; i < FLAGS_consumers; ++i) {
      threads_.emplace_back([this, &config, &ready](const std::stop_token& stop) {
        const std::unique_ptr<Follower> follower = MakeFollower(config, FLAGS_group);
        const auto seen = std::bind_front(&Consumers::Seen, this);
        while (follower->partitions() == 0) follower->Poll(seen);
        ready.count_down();
        while (!stop.stop_requested()) follower->Poll(seen);
      });
    }
    ready.wait();
  }

  void WaitFor(uint64_t records) {
    const uint64_t copies = FLAGS_group.empty() ? threads_.size() : 1;
    const auto start = Clock::now();
    while (deliveries_.acknowledged() < records * copies) {
      CHECK_LT(SecondsSince(start), 120) << "the consumers did not get all records";
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
  }

 private:
  void Seen(std::string_view value) {
    uint64_t tag = 0;
    std::memcpy(&tag, value.data(), sizeof(tag));
    deliveries_.Settled(tag, true);
  }

  Latencies& deliveries_;
  std::vector<std::jthread> threads_;
};

void Pace(const PeerConfig& config) {
  // A sleep for each record would take a core at high rates.
  constexpr std::chrono::microseconds kSleepMin(200);
  const auto total = static_cast<uint64_t>(FLAGS_seconds * static_cast<double>(FLAGS_rate));
  Latencies acks;
  Latencies deliveries;
  Consumers consumers(config, deliveries);
  Producers peers(config, std::bind_front(&Latencies::Settled, &acks));
  std::string value = MakeValue();
  const auto start = Clock::now();
  acks.Start();
  deliveries.Start();
  const std::chrono::nanoseconds step(1'000'000'000 / FLAGS_rate);
  for (uint64_t tag = 0; tag < total; ++tag) {
    const auto due = start + step * static_cast<int64_t>(tag);
    if (due > Clock::now()) std::this_thread::sleep_until(step < kSleepMin ? due + kSleepMin : due);
    acks.Due(due);
    if (FLAGS_consumers > 0) {
      deliveries.Due(due);
      std::memcpy(value.data(), &tag, sizeof(tag));
    }
    peers.Send(tag, value);
  }
  peers.Drain();
  const uint64_t records = acks.acknowledged();
  CHECK_EQ(total, records + acks.failed());
  consumers.WaitFor(records);
  PrintTotals(records, records * value.size(), SecondsSince(start));
  Print("requests", static_cast<double>(peers.requests()));
  Print("failed", static_cast<double>(acks.failed()));
  Print("ack_p99_ms", acks.Quantile(0.99, FirstTimedRecord(), records));
  PrintLatencies(FLAGS_consumers > 0 ? deliveries : acks, records);
}

void Run() {
  const std::map<std::string, void (*)(const PeerConfig&)> modes = {
      {"fill", Fill}, {"pace", Pace}, {"read", Read}};
  CHECK(modes.contains(FLAGS_mode)) << "--mode=" << FLAGS_mode;
  CHECK(FLAGS_peer == "weir" || FLAGS_peer == "kafka") << "--peer=" << FLAGS_peer;
  CHECK(!FLAGS_bootstrap.empty() && !FLAGS_topic.empty()) << "--bootstrap and --topic are needed";
  CHECK(FLAGS_consumers == 0 || (FLAGS_peer == "kafka" && FLAGS_record_bytes >= 8))
      << "--consumers needs --peer=kafka, and records of 8 bytes or more";
  CHECK_GE(FLAGS_producers, 1);
  std::printf("{");
  modes.at(FLAGS_mode)({.bootstrap = FLAGS_bootstrap,
                        .topic = FLAGS_topic,
                        .linger_ms = FLAGS_linger_ms,
                        .batch_bytes = static_cast<size_t>(FLAGS_batch_bytes),
                        .is_idempotent = FLAGS_idempotent,
                        .settings = FLAGS_settings,
                        .uses_defaults = FLAGS_client_defaults,
                        .read_seconds = FLAGS_read_seconds});
  Print("client_cpu_s", CpuSeconds(), "}\n");
}

}  // namespace
}  // namespace weir::bench

int main(int argc, char** argv) {
  gflags::SetUsageMessage("loads one topic of a running cluster, and prints what it measured");
  gflags::ParseCommandLineFlags(&argc, &argv, true);
  FLAGS_logtostderr = true;
  google::InitGoogleLogging(argv[0]);
  weir::bench::Run();
}
