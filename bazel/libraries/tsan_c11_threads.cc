// SPDX-License-Identifier: Apache-2.0
// librdkafka starts its threads as C11 does, of which the race detector hears nothing: such a
// thread crashes with its first allocation. Here they are started as POSIX does.
#if __has_feature(thread_sanitizer)

#include <pthread.h>
#include <threads.h>

#include <cstdint>
#include <memory>

namespace {

struct Start {
  thrd_start_t function;
  void* argument;
};

void* Run(void* owned) {
  const std::unique_ptr<Start> start(static_cast<Start*>(owned));
  return reinterpret_cast<void*>(intptr_t{start->function(start->argument)});
}

int StatusOf(int error) { return error == 0 ? thrd_success : thrd_error; }

}  // namespace

extern "C" int thrd_create(thrd_t* thread, thrd_start_t function, void* argument) {
  return StatusOf(pthread_create(thread, nullptr, Run, new Start{function, argument}));
}

extern "C" int thrd_join(thrd_t thread, int* result) {
  void* returned = nullptr;
  const int error = pthread_join(thread, &returned);
  if (result != nullptr) *result = static_cast<int>(reinterpret_cast<intptr_t>(returned));
  return StatusOf(error);
}

#endif
