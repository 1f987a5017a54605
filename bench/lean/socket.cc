// SPDX-License-Identifier: Apache-2.0
#include "bench/lean/socket.h"

#include <arpa/inet.h>
#include <glog/logging.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>

#include "common/codec/big_endian.h"

namespace weir::bench {
namespace {

constexpr std::string_view kClosedWithinFrame =
    "the peer closed the connection in the middle of a frame";

}  // namespace

Address Address::Parse(std::string_view text) {
  const size_t colon = text.rfind(':');
  CHECK_NE(colon, std::string_view::npos) << "'" << text << "' is not host:port";
  return {std::string(text.substr(0, colon)), std::stoi(std::string(text.substr(colon + 1)))};
}

Socket::Socket(int fd) : fd_(fd) {
  PCHECK(fd_ >= 0);
  const int on = 1;
  PCHECK(setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0);
}

Socket::~Socket() {
  if (fd_ >= 0) close(fd_);
}

Socket Socket::Connect(const Address& address) {
  const addrinfo hints{.ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  const int error =
      getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found);
  CHECK_EQ(error, 0) << address.ToString() << ": " << gai_strerror(error);
  Socket connected(socket(found->ai_family, SOCK_STREAM, 0));
  PCHECK(connect(connected.fd_, found->ai_addr, found->ai_addrlen) == 0) << address.ToString();
  freeaddrinfo(found);
  return connected;
}

Socket Socket::Listen() {
  Socket listener(socket(AF_INET, SOCK_STREAM, 0));
  const sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  PCHECK(bind(listener.fd_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
  PCHECK(listen(listener.fd_, SOMAXCONN) == 0);
  return listener;
}

Socket Socket::Accept() { return Socket(accept(fd_, nullptr, nullptr)); }

Address Socket::local_address() const {
  sockaddr_in address{};
  socklen_t size = sizeof address;
  PCHECK(getsockname(fd_, reinterpret_cast<sockaddr*>(&address), &size) == 0);
  return {inet_ntoa(address.sin_addr), ntohs(address.sin_port)};
}

bool Socket::IsToleratedDisconnect(ptrdiff_t result) const {
  return tolerates_disconnect_ && result < 0 && (errno == EPIPE || errno == ECONNRESET);
}

void Socket::Send(std::string_view bytes, bool has_more) {
  if (tls_) return tls_->Send(bytes, has_more);
  while (!bytes.empty()) {
    const ssize_t sent =
        send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL | (has_more ? MSG_MORE : 0));
    if (IsToleratedDisconnect(sent)) return;
    PCHECK(sent > 0);
    bytes.remove_prefix(static_cast<size_t>(sent));
  }
}

void Socket::SendFile(int file, size_t from, size_t size) {
  const auto end = static_cast<off_t>(from + size);
  for (auto position = static_cast<off_t>(from); position < end;) {
    const ssize_t sent = sendfile(fd_, file, &position, static_cast<size_t>(end - position));
    if (IsToleratedDisconnect(sent)) return;
    PCHECK(sent > 0);
  }
}

bool Socket::WaitUntilReadable(std::chrono::nanoseconds timeout) {
  if (tls_ && tls_->has_buffered_input()) return true;
  const int64_t nanoseconds = std::max<int64_t>(timeout.count(), 0);
  const timespec wait{nanoseconds / 1'000'000'000, nanoseconds % 1'000'000'000};
  pollfd watched{.fd = fd_, .events = POLLIN};
  const int ready = ppoll(&watched, 1, &wait, nullptr);
  PCHECK(ready >= 0);
  return ready > 0;
}

bool Socket::TryReceive(std::span<char> into) {
  if (tls_) return tls_->Receive(into);
  for (size_t filled = 0; filled < into.size();) {
    const ssize_t received = recv(fd_, into.data() + filled, into.size() - filled, MSG_WAITALL);
    if (IsToleratedDisconnect(received)) return false;
    PCHECK(received >= 0);
    if (received == 0 && filled == 0) return false;
    CHECK_GT(received, 0) << kClosedWithinFrame;
    filled += static_cast<size_t>(received);
  }
  return true;
}

std::optional<size_t> Socket::ReceiveFrameSize() {
  char size[sizeof(uint32_t)];
  if (!TryReceive(size)) return std::nullopt;
  return codec::LoadBigEndian<uint32_t>(size);
}

void Socket::Receive(std::span<char> into) { CHECK(TryReceive(into)) << kClosedWithinFrame; }

std::string_view Socket::ReceiveFrame(std::vector<char>& buffer) {
  const std::optional<size_t> size = ReceiveFrameSize();
  CHECK(size) << "the peer closed the connection";
  if (buffer.size() < *size) buffer.resize(*size);
  Receive({buffer.data(), *size});
  return {buffer.data(), *size};
}

}  // namespace weir::bench
