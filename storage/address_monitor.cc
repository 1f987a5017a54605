// SPDX-License-Identifier: Apache-2.0
#include "storage/address_monitor.h"

#include <glog/logging.h>

#include <chrono>
#include <utility>

#include "common/base/excerpt.h"

namespace weir::storage {
namespace {

// A new name, or the endpoint of a new pod, takes a while to work.
constexpr Duration kAddressGracePeriod = std::chrono::seconds(15);
constexpr Duration kProbeIntervalInDoubt = std::chrono::seconds(3);
// A probe counts as a connection, and with TLS as a login in the audit log.
constexpr Duration kProbeIntervalSettled = std::chrono::seconds(10);
constexpr size_t kProbeErrorBytesMax = 200;
constexpr size_t kProbeFailuresMax = 16;

}  // namespace

AddressMonitor::AddressMonitor(host::Host host, KafkaListener bound, host::Endpoint advertised,
                               Hooks hooks)
    : host_(host),
      bound_(std::move(bound)),
      advertised_(std::move(advertised)),
      hooks_(std::move(hooks)),
      failing_since_(host.clock.Now()),
      timer_(host.strand, [this] { Probe(); }) {
  timer_.Set(host_.clock.Now());
}

void AddressMonitor::Probe() {
  host::Spawn<Result<void>>(hooks_.probe(), lifetime_.Bind([this](const Result<void>& found) {
    host::Spawn<bool>(hooks_.take_arrivals(), lifetime_.Bind([this, found](bool has_arrivals) {
      Judge(found, has_arrivals);
    }));
  }));
}

void AddressMonitor::Judge(const Result<void>& found, bool has_arrivals) {
  const Instant now = host_.clock.Now();
  // The clients from before a new kind of failure say nothing about the address as it is now.
  if (found) failures_.clear();
  const bool is_new_failure = !found && failures_.size() < kProbeFailuresMax &&
                              failures_.insert(found.error().message).second;
  has_client_ = !found && !is_new_failure && (has_client_ || has_arrivals);
  has_worked_ = has_worked_ || found.has_value();
  const Instant since = failing_since_.value_or(now);
  failing_since_ = found ? std::nullopt : std::optional(since);
  const bool is_in_doubt = !found && !has_client_;
  timer_.Set(now + (is_in_doubt ? kProbeIntervalInDoubt : kProbeIntervalSettled));
  const bool was_reported =
      std::exchange(is_reported_, is_in_doubt && now - since >= kAddressGracePeriod);
  if (!is_reported_) {
    hooks_.report(std::nullopt);
    return;
  }
  LOG_IF(WARNING, !was_reported)
      << "Kafka's clients that come by the listener " << bound_.name
      << " are told to find this node at " << advertised_
      << ", and it does not find itself there: " << found.error()
      << ". If that address is not right, they connect and then fail: change --advertise_kafka. "
      << "weir cluster listeners tries it from elsewhere";
  Unreached unreached;
  unreached.set_name(bound_.name);
  unreached.set_address(advertised_);
  unreached.set_error(Excerpt(found.error().message, kProbeErrorBytesMax));
  unreached.set_is_conclusive(IsConclusive(found.error()));
  hooks_.report(std::move(unreached));
}

// A loopback address may be a published port on a container's host. That cannot lead to a listener
// which is itself bound to loopback. At any other address, clients meet the same wrong broker.
bool AddressMonitor::IsConclusive(const Error& error) const {
  if (has_worked_) return true;
  if (!host::IsLoopback(host::HostOf(advertised_))) return error.kind == Error::Kind::kNotFound;
  return host::IsLoopback(host::HostOf(bound_.endpoint));
}

}  // namespace weir::storage
