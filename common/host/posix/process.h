// SPDX-License-Identifier: Apache-2.0
// One process's real world on one strand: what main makes, and hands down as a Host.
//
//   StopSignals signals;
//   PosixHost world({.root = data_folder, .client_id = "node-1"});
//   signals.Hear(world.loop(), [&](int) { ... world.loop().Stop(); });
//   ... world.host() ...
//   world.loop().Run();
#pragma once

#include <optional>
#include <string>

#include "common/host/host.h"
#include "common/host/posix/disk.h"
#include "common/host/posix/event_loop.h"
#include "common/host/posix/folder_lock.h"
#include "common/host/posix/kernel_random.h"
#include "common/host/posix/network.h"
#include "common/host/posix/sockets.h"
#include "common/host/posix/stop_signals.h"
#include "common/host/posix/system_clock.h"
#include "common/host/posix/tls/posix_tls.h"
#include "common/host/posix/transport_security.h"
#include "common/host/posix/work_threads.h"

namespace weir::host {

class PosixHost {
 public:
  struct Config {
    // The folder under which the Disk's paths lie.
    std::string root = ".";
    // What this process calls itself to those that it calls.
    std::string client_id;
    // Where the process has several strands, their networks share its ports.
    Ports ports = Ports::kOwn;
    TransportSecurity security = {};
    std::shared_ptr<DirectIoSupport> direct_io = nullptr;
    std::shared_ptr<DiskGate> gate = std::make_shared<DiskGate>();
  };

  explicit PosixHost(const Config& config) {
    work_.emplace(loop_);
    disk_.emplace(loop_, config.root, config.direct_io, config.gate);
    network_.emplace(loop_, config.client_id, Keepalive(), config.ports, kKeepaliveOfClients,
                     config.security);
    sockets_.emplace(loop_);
    if (config.security.credentials) tls_.emplace(loop_, *sockets_, config.security.credentials);
  }
  ~PosixHost() { End(); }

  Host host() {
    return Host{clock_,  loop_,  *disk_,     *network_,
                random_, *work_, &*sockets_, tls_ ? &*tls_ : nullptr};
  }
  EventLoop& loop() { return loop_; }
  GrpcNetwork& network() { return *network_; }

  // Ends all but the loop, which other strands may still post to. Nobody hears of what was under
  // way.
  void End() {
    sockets_.reset();
    tls_.reset();
    network_.reset();
    disk_.reset();
    work_.reset();
  }

 private:
  SystemClock clock_;
  KernelRandom random_;
  // Outlives those that post to it.
  EventLoop loop_;
  std::optional<WorkThreads> work_;
  std::optional<PosixDisk> disk_;
  std::optional<GrpcNetwork> network_;
  std::optional<PosixSockets> sockets_;
  std::optional<PosixTls> tls_;
};

}  // namespace weir::host
