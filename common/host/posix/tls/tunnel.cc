// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/tunnel.h"

#include <sys/resource.h>
#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "common/host/posix/tls/tls_socket.h"

namespace weir::host {
namespace {

constexpr size_t kForwardedAtOnce = 64 << 10;
constexpr size_t kTunnelBacklogMax = 256 << 10;
constexpr size_t kDescriptorsPerTunnel = 3;

// In the whole process.
std::atomic<size_t> counted_tunnels = 0;

}  // namespace

class Tunnel::SideEvents final : public SocketEvents {
 public:
  SideEvents(std::shared_ptr<Tunnel> tunnel, Side side) : tunnel_(std::move(tunnel)), side_(side) {}

  void OnReadable() override { tunnel_->Forward(side_); }
  void OnDrained() override {
    if (Socket* other = tunnel_->OtherOf(side_)) other->ResumeReading();
  }
  void OnEnd(const Result<void>& how) override { tunnel_->OnEnd(side_, how); }

 private:
  const std::shared_ptr<Tunnel> tunnel_;
  const Side side_;
};

std::shared_ptr<Tunnel> Tunnel::Open(PosixSockets& sockets, std::shared_ptr<TlsSocket> secured,
                                     Callback<void(const Error&)> on_failure, int* fd) {
  std::shared_ptr<Tunnel> tunnel(new Tunnel());
  tunnel->on_failure_ = std::move(on_failure);
  *fd = tunnel->OpenLocalSide(sockets);
  if (*fd < 0) return tunnel;
  secured->SetEvents(std::make_shared<SideEvents>(tunnel, kRemote));
  tunnel->sides_[kRemote] = std::move(secured);
  return tunnel;
}

std::shared_ptr<Tunnel> Tunnel::Open(PosixSockets& sockets, std::unique_ptr<Arrival> arrival,
                                     Callback<void(const Error&)> on_failure, int* fd) {
  std::shared_ptr<Tunnel> tunnel(new Tunnel());
  tunnel->on_failure_ = std::move(on_failure);
  *fd = tunnel->OpenLocalSide(sockets);
  if (*fd < 0) return tunnel;
  tunnel->sides_[kRemote] =
      sockets.Take(std::move(arrival), std::make_shared<SideEvents>(tunnel, kRemote));
  return tunnel;
}

int Tunnel::OpenLocalSide(PosixSockets& sockets) {
  std::array<int, 2> pair{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, pair.data()) != 0) {
    SetFailure({Error::Kind::kUnavailable,
                "cannot create a socket pair: " + std::generic_category().message(errno)});
    return -1;
  }
  sides_[kLocal] =
      sockets.TakeLocal(pair[1], std::make_shared<SideEvents>(shared_from_this(), kLocal));
  return pair[0];
}

Tunnel::~Tunnel() {
  if (is_counted_) --counted_tunnels;
}

size_t Tunnel::CountedMax() {
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  return files.rlim_cur / 4 / kDescriptorsPerTunnel;
}

bool Tunnel::Count() {
  is_counted_ = counted_tunnels++ < CountedMax();
  if (!is_counted_) --counted_tunnels;
  return is_counted_;
}

void Tunnel::LimitInput(size_t bytes, Callback<void()> reached) {
  input_left_ = bytes;
  input_limit_reached_ = std::move(reached);
}

void Tunnel::LiftInputLimit() {
  input_left_.reset();
  if (sides_[kRemote]) sides_[kRemote]->ResumeReading();
}

void Tunnel::Close() {
  for (const auto& side : sides_) {
    if (side) side->Close();
  }
}

void Tunnel::Abort() {
  for (const auto& side : sides_) {
    if (side) side->Abort();
  }
}

void Tunnel::Forward(Side from) {
  static thread_local std::vector<char> scratch(kForwardedAtOnce);
  Socket& source = *sides_[from];
  Socket* sink = OtherOf(from);
  const bool is_limited = from == kRemote && input_left_;
  while (sink != nullptr && sink->queued_bytes() < kTunnelBacklogMax) {
    const size_t wanted = is_limited ? std::min(*input_left_, scratch.size()) : scratch.size();
    if (wanted == 0) break;
    const size_t count = source.Read({scratch.data(), wanted});
    if (count > 0) sink->Send({Bytes::FromString(std::string(scratch.data(), count))});
    if (is_limited) SpendInput(count);
    if (count < wanted) return;
  }
  source.PauseReading();
}

void Tunnel::SpendInput(size_t bytes) {
  *input_left_ -= bytes;
  if (is_at_input_limit()) input_limit_reached_();
}

void Tunnel::OnEnd(Side side, const Result<void>& how) {
  if (side == kRemote && !how) SetFailure(how.error());
  sides_[side] = nullptr;
  if (Socket* other = OtherOf(side)) return other->Close();
  if (ended_) std::exchange(ended_, nullptr)();
}

void Tunnel::SetFailure(Error error) {
  failure_ = std::move(error);
  if (on_failure_) std::exchange(on_failure_, nullptr)(*failure_);
}

}  // namespace weir::host
