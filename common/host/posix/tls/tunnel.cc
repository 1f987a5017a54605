// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/tunnel.h"

#include <sys/resource.h>
#include <sys/socket.h>

#include <atomic>
#include <cerrno>
#include <string>
#include <system_error>
#include <utility>

#include "common/host/posix/tls/tls_socket.h"

namespace weir::host {
namespace {

constexpr size_t kForwardedAtOnce = 64 << 10;
constexpr size_t kTunnelBacklogMax = 256 << 10;
constexpr size_t kDescriptorsPerTunnel = 3;

// In the whole process.
std::atomic<size_t> anonymous_tunnels = 0;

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
  std::array<int, 2> pair{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, pair.data()) != 0) {
    *fd = -1;
    tunnel->SetFailure({Error::Kind::kUnavailable,
                        "cannot create a socket pair: " + std::generic_category().message(errno)});
    return tunnel;
  }
  *fd = pair[0];
  secured->SetEvents(std::make_shared<SideEvents>(tunnel, kSecured));
  tunnel->sides_[kSecured] = std::move(secured);
  tunnel->sides_[kLocal] = sockets.TakeLocal(pair[1], std::make_shared<SideEvents>(tunnel, kLocal));
  return tunnel;
}

Tunnel::~Tunnel() {
  if (is_anonymous_) --anonymous_tunnels;
}

bool Tunnel::CountAsAnonymous() {
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  is_anonymous_ = anonymous_tunnels++ < files.rlim_cur / 4 / kDescriptorsPerTunnel;
  if (!is_anonymous_) --anonymous_tunnels;
  return is_anonymous_;
}

void Tunnel::Abort() {
  for (const auto& side : sides_) {
    if (side) side->Abort();
  }
}

void Tunnel::Forward(Side from) {
  static thread_local std::array<char, kForwardedAtOnce> scratch;
  Socket& source = *sides_[from];
  Socket* sink = OtherOf(from);
  while (sink != nullptr && sink->queued_bytes() < kTunnelBacklogMax) {
    const size_t count = source.Read(scratch);
    if (count > 0) sink->Send({Bytes::FromString(std::string(scratch.data(), count))});
    if (count < scratch.size()) return;
  }
  source.PauseReading();
}

void Tunnel::OnEnd(Side side, const Result<void>& how) {
  if (side == kSecured && !how) SetFailure(how.error());
  sides_[side] = nullptr;
  if (Socket* other = OtherOf(side)) other->Close();
}

void Tunnel::SetFailure(Error error) {
  failure_ = std::move(error);
  if (on_failure_) std::exchange(on_failure_, nullptr)(*failure_);
}

}  // namespace weir::host
