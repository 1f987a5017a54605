// SPDX-License-Identifier: Apache-2.0
#include "controller/service/controller_disks.h"

#include <chrono>
#include <cstdint>
#include <optional>

#include "common/edge/methods.h"

namespace weir::service {
namespace {

using DiskIfKnown = std::optional<ControllerDisks::Disk>;

constexpr Duration kMeasurementTimeout = std::chrono::milliseconds(250);
constexpr Duration kDiskCallTimeout = 2 * kMeasurementTimeout;

host::Task<DiskIfKnown> ReadOwnDisk(ControllerDisks* disks) {
  co_return co_await host::Await<ControllerDisks::Disk>(
      [&](auto done) { disks->ReadOwn(std::move(done)); });
}

host::Task<DiskIfKnown> AskForDisk(host::Host host, quorum::Voter asked) {
  co_return co_await host::Await<DiskIfKnown>([&](auto done) {
    host.network.Call(asked.endpoint, node::v1::HealthReports::kGetControllerDisk, {},
                      kDiskCallTimeout,
                      [id = asked.id.controller, done = std::move(done)](
                          const host::CallStatus& status, const Bytes& bytes) mutable {
                        ControllerDisks::Disk disk;
                        // Another controller may have taken the address.
                        const bool is_known = status.ok() && edge::Decode(bytes, &disk) &&
                                              disk.controller_id() == id.value();
                        done(is_known ? DiskIfKnown(disk) : std::nullopt);
                      });
  });
}

}  // namespace

ControllerDisks::ControllerDisks(host::Host host, ControllerId self, std::function<bool()> is_full)
    : host_(host),
      self_(self),
      is_full_(std::move(is_full)),
      timeout_(host.strand, [this] { Respond({}); }) {}

void ControllerDisks::ReadOwn(Callback<void(Disk)> done) {
  if (waiting_.empty()) timeout_.Set(host_.clock.Now() + kMeasurementTimeout);
  waiting_.push_back(std::move(done));
  if (std::exchange(is_measuring_, true)) return;
  host_.disk.Measure(lifetime_.Bind([this](const Result<host::Space>& space) {
    is_measuring_ = false;
    Respond(space.value_or(host::Space()));
  }));
}

void ControllerDisks::Respond(host::Space space) {
  timeout_.Set(Instant::Never());
  Disk disk;
  disk.set_controller_id(self_.value());
  disk.set_total_bytes(static_cast<int64_t>(space.total));
  disk.set_free_bytes(static_cast<int64_t>(space.free));
  disk.set_is_full(is_full_());
  for (auto& done : std::exchange(waiting_, {})) done(disk);
}

host::Task<ControllerDisks::ById> ControllerDisks::Read(
    std::vector<quorum::Quorum::VoterDescription> members) {
  std::vector<host::Task<DiskIfKnown>> reads;
  reads.reserve(members.size());
  for (const auto& member : members) {
    const bool is_self = member.voter.id.controller == self_;
    reads.push_back(is_self ? ReadOwnDisk(this) : AskForDisk(host_, member.voter));
  }
  const std::vector<DiskIfKnown> read = co_await host::All(std::move(reads));
  ById disks;
  for (const DiskIfKnown& disk : read) {
    if (disk) disks.emplace(ControllerId(disk->controller_id()), *disk);
  }
  co_return disks;
}

}  // namespace weir::service
