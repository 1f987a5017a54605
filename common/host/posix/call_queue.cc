// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/call_queue.h"

#include <glog/logging.h>
#include <pthread.h>

#include <utility>

namespace weir::host {

CallQueue::CallQueue(EventLoop& loop)
    : loop_(loop), events_(std::make_shared<Mailbox>(loop)), thread_([this] { Hear(); }) {
  pthread_setname_np(thread_.native_handle(), "weir-grpc");
  loop_.Trust(this);
}

CallQueue::~CallQueue() { CHECK(!thread_.joinable()) << "not ended"; }

void CallQueue::End() {
  loop_.Distrust(this);
  queue_.Shutdown();
  thread_.join();
  events_->Discard();
}

void CallQueue::Hear() {
  void* tag = nullptr;
  bool ok = false;
  while (queue_.Next(&tag, &ok)) HandOver(tag, ok);
}

void CallQueue::HandOver(void* tag, bool ok) {
  auto* call = static_cast<CallTag*>(tag);
  if (call == &asked_) return LookAround();
  if (ContinueChain(call, ok)) return;
  events_->Push([call, ok] { call->Done(ok); });
}

void CallQueue::Chain(CallTag* tag, Callback<bool()> start) {
  const std::lock_guard lock(mutex_);
  CHECK(start());
  chains_.emplace(tag, std::move(start));
}

bool CallQueue::ContinueChain(CallTag* tag, bool ok) {
  const std::lock_guard lock(mutex_);
  const auto chain = chains_.find(tag);
  if (chain == chains_.end()) return false;
  if (ok && chain->second()) return true;
  chains_.erase(chain);
  return false;
}

void CallQueue::LookAround() {
  {
    std::lock_guard lock(mutex_);
    is_asked_ = false;
  }
  void* tag = nullptr;
  bool ok = false;
  const gpr_timespec now = gpr_time_0(GPR_CLOCK_MONOTONIC);
  while (queue_.AsyncNext(&tag, &ok, now) == grpc::CompletionQueue::GOT_EVENT) HandOver(tag, ok);
  {
    std::lock_guard lock(mutex_);
    ++looks_;
  }
  looked_.notify_all();
}

// An alarm that has rung already is the one event that a foreign thread can bring about.
void CallQueue::CatchUp(Instant until) {
  std::unique_lock lock(mutex_);
  const uint64_t looks = looks_;
  if (!std::exchange(is_asked_, true)) {
    lock.unlock();
    alarm_.Set(&queue_, gpr_time_0(GPR_CLOCK_MONOTONIC), &asked_);
    lock.lock();
  }
  looked_.wait_for(lock, until - SystemClock().Now(), [&] { return looks_ != looks; });
}

}  // namespace weir::host
