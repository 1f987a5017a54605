// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/open_calls.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "common/edge/refusal_status.h"

namespace weir::access {
namespace {

// Expiry is by the wall clock, which may jump; timers are by the monotonic one.
constexpr int64_t kExpiryCheckMsMax = 60'000;
// The authenticator accepts a token for a while after its expiry, to allow for clock skew.
constexpr int64_t kExpiryCheckMsMin = 1'000;

}  // namespace

struct OpenCalls::Held {
  Held(OpenCall watched, Task0 on_release)
      : call(std::move(watched)), release(std::move(on_release)) {}
  ~Held() { release(); }

  OpenCall call;
  Task0 release;
};

OpenCalls::OpenCalls(host::Host host, SecurityServices& security, CurrentImage image)
    : host_(host),
      security_(security),
      image_(std::move(image)),
      subscription_(security.access.WhenChanged([this] { CheckAll(); })) {}

OpenCalls::~OpenCalls() {
  for (const auto& [id, entry] : entries_) host_.strand.Cancel(entry.expiry);
}

std::shared_ptr<OpenCall> OpenCalls::Watch(OpenCall call) {
  const uint64_t id = ++last_id_;
  auto held = std::make_shared<Held>(std::move(call), lifetime_.Bind([this, id] { Forget(id); }));
  std::shared_ptr<OpenCall> watched(held, &held->call);
  entries_[id].call = watched;
  ScheduleExpiry(id, IdentityOf(watched->caller));
  return watched;
}

void OpenCalls::ScheduleExpiry(uint64_t id, const security::Identity& identity) {
  if (!identity.expires_at) return;
  const int64_t left_ms = identity.expires_at->ms - host_.clock.WallNow().ms;
  const std::chrono::milliseconds wait(std::clamp(left_ms, kExpiryCheckMsMin, kExpiryCheckMsMax));
  host::Strand::TimerId& timer = entries_.at(id).expiry;
  host_.strand.Cancel(timer);
  timer = host_.strand.RunAt(host_.clock.Now() + wait, lifetime_.Bind([this, id] { Check(id); }));
}

void OpenCalls::CheckAll() {
  // Revoking one call may end others.
  std::vector<uint64_t> ids;
  for (const auto& [id, entry] : entries_) ids.push_back(id);
  for (const uint64_t id : ids) Check(id);
}

void OpenCalls::Check(uint64_t id) {
  const auto entry = entries_.find(id);
  const auto call = entry == entries_.end() ? nullptr : entry->second.call.lock();
  if (!call) return;
  host::CallStatus status = StatusOf(*call);
  if (status.ok()) return ScheduleExpiry(id, IdentityOf(call->caller));
  Forget(id);
  call->revoke(std::move(status));
}

host::CallStatus OpenCalls::StatusOf(const OpenCall& call) const {
  if (!security_.authenticator.IsCurrent(IdentityOf(call.caller))) {
    return edge::ToStatus({ErrorCode::kSaslAuthenticationFailed,
                           "the credentials of this call have expired or were revoked"});
  }
  if (!security_.access.is_enforcing()) return host::CallStatus::Ok();
  return AuthorizeAll(security_.access, image_(), call.caller, call.method, call.requirements);
}

void OpenCalls::Forget(uint64_t id) {
  const auto entry = entries_.extract(id);
  if (!entry.empty()) host_.strand.Cancel(entry.mapped().expiry);
}

}  // namespace weir::access
