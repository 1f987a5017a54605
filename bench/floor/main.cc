// SPDX-License-Identifier: Apache-2.0
// The floor of the benchmarks: a plain program that moves the same bytes as a broker, for the lean
// client and librdkafka. It receives, checksums, decompresses, forwards and writes batches, or
// sends them. It validates no record and recovers from nothing. It prints its addresses, and runs
// until it is killed.
#include <gflags/gflags.h>
#include <glog/logging.h>

#include <csignal>
#include <functional>
#include <iostream>
#include <thread>
#include <vector>

#include "bench/floor/session.h"

DEFINE_string(data, "", "An existing directory for the files.");
DEFINE_uint32(nodes, 1, "Listeners on loopback. A leader forwards each batch to all others.");
DEFINE_int32(partitions, 1, "The number of partitions of every topic.");
DEFINE_bool(direct, false, "Bypass the page cache with O_DIRECT.");
DEFINE_bool(sync, false, "Sync every write before its response.");
DEFINE_uint64(wrap_bytes, 0, "Reuse each file at this size. Consumers must keep up.");
DEFINE_bool(verify_reads, false, "Send a batch from memory, after verifying its checksum there.");
DEFINE_bool(serve_from_memory, false, "Keep a copy of every batch for consumers.");
DEFINE_uint64(segment_bytes, 0,
              "Also append to a log for each replica, and keep one full segment.");
DEFINE_bool(replace_files, false, "At --wrap_bytes, delete a file and begin a new one.");
DEFINE_string(tls_cert, "", "Serve TLS with this certificate, on one node only. Empty: no TLS.");
DEFINE_string(tls_key, "", "The key of that certificate.");

namespace weir::bench {
namespace {

void AcceptForever(Socket& listener, const FloorConfig& config, BatchIndex& index) {
  while (true) std::thread(Serve, listener.Accept(), std::cref(config), std::ref(index)).detach();
}

void RunFloor() {
  CHECK(!FLAGS_data.empty()) << "--data is needed";
  CHECK(FLAGS_nodes > 0 && FLAGS_partitions > 0) << "--nodes and --partitions must be at least 1";
  FloorConfig config{.directory = FLAGS_data,
                     .partitions = FLAGS_partitions,
                     .policy = {.is_direct = FLAGS_direct,
                                .syncs = FLAGS_sync,
                                .wrap_bytes = FLAGS_wrap_bytes,
                                .replaces_files = FLAGS_replace_files},
                     .verifies_reads = FLAGS_verify_reads,
                     .serves_from_memory = FLAGS_serve_from_memory};
  if (FLAGS_segment_bytes > 0) config.logs = std::make_shared<PartitionLogs>(FLAGS_segment_bytes);
  if (!FLAGS_tls_cert.empty()) {
    CHECK_EQ(FLAGS_nodes, 1u) << "--tls_cert needs --nodes=1";
    config.tls = {FLAGS_tls_cert, FLAGS_tls_key};
  }
  std::vector<Socket> listeners;
  while (listeners.size() < FLAGS_nodes) {
    config.nodes.push_back(listeners.emplace_back(Socket::Listen()).local_address());
    std::cout << (listeners.size() > 1 ? "," : "") << config.nodes.back().ToString();
  }
  std::cout << std::endl;
  BatchIndex index;
  std::vector<std::jthread> acceptors;
  for (Socket& listener : listeners) {
    acceptors.emplace_back(AcceptForever, std::ref(listener), std::cref(config), std::ref(index));
  }
}

}  // namespace
}  // namespace weir::bench

int main(int argc, char** argv) {
  gflags::SetUsageMessage("stores and serves batches with the least work");
  gflags::ParseCommandLineFlags(&argc, &argv, true);
  FLAGS_logtostderr = true;
  google::InitGoogleLogging(argv[0]);
  // sendfile has no flag that suppresses the signal.
  PCHECK(std::signal(SIGPIPE, SIG_IGN) != SIG_ERR);
  weir::bench::RunFloor();
}
