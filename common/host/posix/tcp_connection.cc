// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tcp_connection.h"

#include <glog/logging.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

namespace weir::host {
namespace {

// Gathered in one write.
constexpr size_t kPiecesPerWrite = 64;
// So long a peer may read nothing of what was sent last.
constexpr Duration kGoodbyeMax = std::chrono::seconds(5);
// A machine that is gone is found out by two more tries, within seven seconds.
constexpr int kTriesToConnect = 2;
// And one that says nothing any more, after two minutes.
constexpr int kSilenceSeconds = 60;
constexpr int kProbeSeconds = 10;
constexpr int kProbes = 6;
// Below the minimum, the system calls that set a low-water mark cost more than the wake-ups saved.
constexpr size_t kLowWaterMarkMin = 32 << 10;
constexpr size_t kLowWaterMarkMax = 256 << 10;
// A slow sender must still be seen to make progress.
constexpr Duration kLowWaterWaitMax = std::chrono::milliseconds(50);
// The kernel would queue megabytes, which leave the processor's cache before they are sent. This
// does not limit the bytes in flight.
constexpr int kUnsentBytesMax = 512 << 10;

void Set(int fd, int level, int option, int value) {
  if (setsockopt(fd, level, option, &value, sizeof(value)) != 0) {
    PLOG(WARNING) << "cannot set option " << option << " of a socket";
  }
}

void SetUp(int fd) {
  Set(fd, IPPROTO_TCP, TCP_NODELAY, 1);
  Set(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, kUnsentBytesMax);
  Set(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
  Set(fd, IPPROTO_TCP, TCP_KEEPIDLE, kSilenceSeconds);
  Set(fd, IPPROTO_TCP, TCP_KEEPINTVL, kProbeSeconds);
  Set(fd, IPPROTO_TCP, TCP_KEEPCNT, kProbes);
}

bool IsForLater(int error) { return error == EAGAIN || error == EWOULDBLOCK || error == EINTR; }

int ErrorOf(int fd) {
  int error = 0;
  socklen_t size = sizeof(error);
  PCHECK(getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) == 0);
  return error;
}

Result<void> Lost(int error) {
  return Fail(Error::Kind::kIo, std::string("the connection broke: ") +
                                    (error == 0 ? "reset" : std::strerror(error)));
}

}  // namespace

TcpConnection::TcpConnection(EventLoop& loop, TcpConnections& all,
                             std::shared_ptr<SocketEvents> events)
    : loop_(loop),
      all_(all),
      events_(std::move(events)),
      flush_soon_(loop, [this] { Flush(); }),
      end_soon_(loop, [this] { End(); }) {}

TcpConnection::~TcpConnection() { CHECK_EQ(fd_, -1) << "not ended"; }

void TcpConnection::Take(int fd) {
  SetUp(fd);
  TakeLocal(fd);
}

void TcpConnection::TakeLocal(int fd) {
  fd_ = fd;
  interest_ = EPOLLIN;
  loop_.poller().Watch(fd_, interest_, this);
}

void TcpConnection::Connect(const Endpoint& to, Result<std::vector<SocketAddress>> addresses) {
  if (is_over()) return;
  if (!addresses) return EndWith(std::unexpected(addresses.error()));
  is_connecting_ = true;
  to_ = to;
  addresses_.assign(addresses->begin(), addresses->end());
  TryNextAddress(EADDRNOTAVAIL);
}

// `why` the last one failed.
void TcpConnection::TryNextAddress(int why) {
  CloseDescriptor();
  while (!addresses_.empty()) {
    const SocketAddress address = addresses_.front();
    addresses_.pop_front();
    int fd = socket(address.storage.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0) {
      why = errno;
      continue;
    }
    Set(fd, IPPROTO_TCP, TCP_SYNCNT, kTriesToConnect);
    SetUp(fd);
    if (connect(fd, address.get(), address.size) == 0 || errno == EINPROGRESS) {
      fd_ = fd;
      interest_ = EPOLLOUT;
      return loop_.poller().Watch(fd_, interest_, this);
    }
    why = errno;
    close(fd);
  }
  EndWith(Fail(Error::Kind::kUnavailable, "cannot connect to " + to_ + ": " + std::strerror(why)));
}

bool TcpConnection::HasConnected() {
  if (int error = ErrorOf(fd_); error != 0) {
    TryNextAddress(error);
    return false;
  }
  is_connecting_ = false;
  addresses_.clear();
  SetInterest();
  return true;
}

void TcpConnection::SetInterest() {
  if (fd_ < 0 || is_connecting_) return;
  const bool reads = is_closing_ ? has_said_goodbye_ : !is_paused_ && !is_over();
  const uint32_t wanted = (reads ? EPOLLIN : 0u) | (is_blocked_ ? EPOLLOUT : 0u);
  if (std::exchange(interest_, wanted) != wanted) loop_.poller().Change(fd_, wanted, this);
}

void TcpConnection::OnReady(uint32_t events) {
  auto self = shared_from_this();
  if (is_over() || (is_connecting_ && !HasConnected())) return;
  if ((events & EPOLLOUT) != 0) Flush();
  if ((events & (EPOLLIN | EPOLLHUP | EPOLLERR)) != 0 && !is_over()) Hear(events);
}

void TcpConnection::Hear(uint32_t events) {
  if (is_closing_) return DiscardInput();
  if (!is_paused_) return events_->OnReadable();
  // The kernel says so whether it is asked or not: nobody will ever read the rest.
  if ((events & (EPOLLHUP | EPOLLERR)) != 0) EndWith(Lost(ErrorOf(fd_)));
}

size_t TcpConnection::Read(std::span<char> into) {
  if (fd_ < 0 || is_connecting_ || is_closing_ || is_over() || into.empty()) return 0;
  const ssize_t got = recv(fd_, into.data(), into.size(), 0);
  if (got > 0) return static_cast<size_t>(got);
  if (got == 0) {
    EndWith({});
  } else if (!IsForLater(errno)) {
    EndWith(Lost(errno));
  }
  return 0;
}

void TcpConnection::ExpectBytes(size_t count) {
  const auto mark =
      static_cast<int>(count < kLowWaterMarkMin ? 1 : std::min(count, kLowWaterMarkMax));
  if (fd_ < 0 || is_connecting_ || std::exchange(low_water_mark_, mark) == mark) return;
  Set(fd_, SOL_SOCKET, SO_RCVLOWAT, mark);
  if (mark == 1 || low_water_timer_ != 0) return;
  low_water_timer_ = loop_.RunAt(SystemClock().Now() + kLowWaterWaitMax, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    self->low_water_timer_ = 0;
    self->ExpectBytes(0);
  });
}

void TcpConnection::DiscardInput() {
  std::array<char, 4096> unwanted;
  const ssize_t got = recv(fd_, unwanted.data(), unwanted.size(), 0);
  if (got == 0 || (got < 0 && !IsForLater(errno))) EndWith({});
}

void TcpConnection::Send(Pieces bytes) {
  if (is_closing_ || is_over()) return;
  for (Bytes& piece : bytes) {
    if (piece.empty()) continue;
    queued_ += piece.size();
    unsent_.push_back(std::move(piece));
  }
  if (!is_blocked_) flush_soon_.Ask();
}

void TcpConnection::Flush() {
  if (fd_ < 0 || is_connecting_ || is_over()) return;
  const bool had_some = !unsent_.empty();
  is_blocked_ = false;
  while (!unsent_.empty() && Write()) continue;
  if (is_over()) return;
  SetInterest();
  if (!unsent_.empty()) return;
  if (is_closing_) return SayGoodbye();
  if (had_some) events_->OnDrained();
}

bool TcpConnection::Write() {
  std::array<iovec, kPiecesPerWrite> pieces;
  size_t count = 0;
  for (; count < pieces.size() && count < unsent_.size(); ++count) {
    pieces[count] = {const_cast<char*>(unsent_[count].data()), unsent_[count].size()};
  }
  const msghdr message{.msg_name = nullptr,
                       .msg_namelen = 0,
                       .msg_iov = pieces.data(),
                       .msg_iovlen = count,
                       .msg_control = nullptr,
                       .msg_controllen = 0,
                       .msg_flags = 0};
  const ssize_t sent = sendmsg(fd_, &message, MSG_NOSIGNAL);
  if (sent < 0) {
    is_blocked_ = IsForLater(errno);
    if (!is_blocked_) EndWith(Lost(errno));
    return false;
  }
  if (is_closing_) LimitGoodbye();
  auto taken = static_cast<size_t>(sent);
  queued_ -= taken;
  while (!unsent_.empty() && taken >= unsent_.front().size()) {
    taken -= unsent_.front().size();
    unsent_.pop_front();
  }
  if (taken > 0) unsent_.front() = unsent_.front().Slice(taken);
  return true;
}

void TcpConnection::PauseReading() {
  is_paused_ = true;
  SetInterest();
}

void TcpConnection::ResumeReading() {
  is_paused_ = false;
  SetInterest();
}

void TcpConnection::Close() {
  if (is_over() || std::exchange(is_closing_, true)) return;
  if (fd_ < 0 || is_connecting_) return EndWith({});
  LimitGoodbye();
  SetInterest();
  if (!is_blocked_) flush_soon_.Ask();
}

// To close with unread input would be a reset, which may overtake what was sent last.
void TcpConnection::SayGoodbye() {
  if (std::exchange(has_said_goodbye_, true)) return;
  if (shutdown(fd_, SHUT_WR) != 0) return EndWith({});
  LimitGoodbye();
  SetInterest();
}

void TcpConnection::LimitGoodbye() {
  loop_.Cancel(goodbye_over_);
  goodbye_over_ = loop_.RunAt(SystemClock().Now() + kGoodbyeMax, [weak = weak_from_this()] {
    if (auto self = weak.lock()) self->EndWith({});
  });
}

void TcpConnection::Abort() {
  if (!is_over()) EndWith({});
}

void TcpConnection::EndWith(Result<void> how) {
  if (is_over()) return;
  outcome_ = std::move(how);
  is_blocked_ = false;
  SetInterest();
  end_soon_.Ask();
}

void TcpConnection::CloseDescriptor() {
  if (fd_ < 0) return;
  loop_.poller().Forget(fd_, this);
  close(std::exchange(fd_, -1));
}

void TcpConnection::End() {
  auto self = shared_from_this();
  auto events = std::exchange(events_, nullptr);
  Drop();
  if (events) events->OnEnd(*outcome_);
}

void TcpConnection::Drop() {
  auto self = shared_from_this();
  if (!outcome_) outcome_ = Result<void>();
  loop_.Cancel(std::exchange(goodbye_over_, 0));
  loop_.Cancel(std::exchange(low_water_timer_, 0));
  CloseDescriptor();
  queued_ = 0;
  auto unsent = std::exchange(unsent_, {});
  all_.erase(self);
  // Last: it may hold who drops another one.
  auto events = std::exchange(events_, nullptr);
}

}  // namespace weir::host
