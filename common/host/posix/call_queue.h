// SPDX-License-Identifier: Apache-2.0
// gRPC's queue of what its calls have done, heard by a thread of its own and handed over to the
// loop: many events, one wake.
//
// All calls come from the loop's thread.
#pragma once

#include <grpcpp/alarm.h>
#include <grpcpp/completion_queue.h>

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

#include "common/base/callback.h"
#include "common/host/posix/event_loop.h"
#include "common/host/posix/mailbox.h"

namespace weir::host {

// One operation of gRPC's, again and again. Lives until it is done.
class CallTag : public grpc::internal::CompletionQueueTag {
 public:
  explicit CallTag(Callback<void(bool ok)> done) : done_(std::move(done)) {}
  CallTag(const CallTag&) = delete;
  CallTag& operator=(const CallTag&) = delete;

  void Done(bool ok) { done_(ok); }
  // For operations of gRPC's core, which know no other tags.
  bool FinalizeResult(void** tag, bool*) override {
    *tag = this;
    return true;
  }

 private:
  Callback<void(bool)> done_;
};

// As gRPC's core is handed it.
inline void* CoreTag(CallTag* tag) { return static_cast<grpc::internal::CompletionQueueTag*>(tag); }

class CallQueue final : private Ear {
 public:
  explicit CallQueue(EventLoop& loop);
  // After End.
  ~CallQueue() override;
  CallQueue(const CallQueue&) = delete;
  CallQueue& operator=(const CallQueue&) = delete;

  grpc::CompletionQueue* queue() { return &queue_; }
  // `start` begins an operation with `tag`, and returns false if none is left. It runs now, and on
  // the queue's thread after each success. The tag is done once, after the last or a failure.
  void Chain(CallTag* tag, Callback<bool()> start);

  // From now on nothing is delivered but by DeliverUntil.
  void Close() { events_->Close(); }
  // Waits for what is under way, and delivers it, until `done`. Once closed.
  void DeliverUntil(const std::function<bool()>& done) { events_->DeliverUntil(done); }
  // Once closed, and after all that was under way has ended.
  void End();

 private:
  void CatchUp(Instant until) override;
  // On the thread.
  void Hear();
  void HandOver(void* tag, bool ok);
  bool ContinueChain(CallTag* tag, bool ok);
  void LookAround();

  EventLoop& loop_;
  const std::shared_ptr<Mailbox> events_;
  grpc::CompletionQueue queue_;

  // Has the thread look around.
  grpc::Alarm alarm_;
  CallTag asked_{[](bool) {}};
  std::mutex mutex_;
  std::condition_variable looked_;
  // Guarded by mutex_.
  bool is_asked_ = false;
  uint64_t looks_ = 0;
  std::map<CallTag*, Callback<bool()>> chains_;

  std::thread thread_;
};

}  // namespace weir::host
