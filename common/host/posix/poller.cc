// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/poller.h"

#include <glog/logging.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <climits>

namespace weir::host {
namespace {

int MillisecondsUntil(Instant until, Instant now) {
  if (until == Instant::Never()) return -1;
  if (until <= now) return 0;
  auto wait = std::chrono::ceil<std::chrono::milliseconds>(until - now).count();
  return static_cast<int>(std::min<int64_t>(wait, INT_MAX));
}

}  // namespace

Poller::Poller() : epoll_(epoll_create1(EPOLL_CLOEXEC)), wake_(eventfd(0, EFD_CLOEXEC)) {
  PCHECK(epoll_ >= 0);
  PCHECK(wake_ >= 0);
  // Every write is an edge, so the counter never has to be read.
  Watch(wake_, EPOLLIN | EPOLLET, nullptr);
}

Poller::~Poller() {
  close(wake_);
  close(epoll_);
}

void Poller::Watch(int fd, uint32_t events, Watcher* watcher) {
  epoll_event event{.events = events, .data = {.ptr = watcher}};
  PCHECK(epoll_ctl(epoll_, EPOLL_CTL_ADD, fd, &event) == 0);
}

void Poller::Change(int fd, uint32_t events, Watcher* watcher) {
  epoll_event event{.events = events, .data = {.ptr = watcher}};
  PCHECK(epoll_ctl(epoll_, EPOLL_CTL_MOD, fd, &event) == 0);
}

void Poller::Forget(int fd, Watcher* watcher) {
  PCHECK(epoll_ctl(epoll_, EPOLL_CTL_DEL, fd, nullptr) == 0);
  for (epoll_event& event : ready_) {
    if (event.data.ptr == watcher) event.events = 0;
  }
}

void Poller::Wait(Instant until) {
  if (!ready_.empty()) return;
  const int count = epoll_wait(epoll_, events_.data(), static_cast<int>(events_.size()),
                               MillisecondsUntil(until, clock_.Now()));
  PCHECK(count >= 0 || errno == EINTR);
  ready_ = std::span(events_).first(static_cast<size_t>(std::max(count, 0)));
}

bool Poller::DeliverOne() {
  if (ready_.empty()) return false;
  const epoll_event event = ready_.front();
  ready_ = ready_.subspan(1);
  if (event.data.ptr != nullptr && event.events != 0) {
    static_cast<Watcher*>(event.data.ptr)->OnReady(event.events);
  }
  return true;
}

void Poller::Wake() {
  const uint64_t one = 1;
  PCHECK(write(wake_, &one, sizeof(one)) == sizeof(one));
}

}  // namespace weir::host
