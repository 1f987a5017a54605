// SPDX-License-Identifier: Apache-2.0
// A download on a thread of its own, which an event loop can poll without blocking.
#pragma once

#include <pthread.h>

#include <chrono>
#include <csignal>
#include <future>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>

#include "common/base/error.h"
#include "common/host/posix/download/download.h"

namespace weir::host {

class BackgroundDownload {
 public:
  BackgroundDownload(std::string url, DownloadOptions options) {
    std::packaged_task<Result<std::string>(std::stop_token)> download(
        [url = std::move(url), options = std::move(options)](const std::stop_token& stop) {
          const auto parsed = ParseUrl(url);
          return parsed ? Download(*parsed, options, stop) : std::unexpected(parsed.error());
        });
    body_ = download.get_future();
    // The thread inherits the mask. It must not receive the signals that the process waits for.
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, &before);
    thread_ = std::jthread(std::move(download));
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
  }

  // Nothing while it runs; then, once, the result. Destroying it sooner interrupts the download and
  // waits for the thread.
  std::optional<Result<std::string>> Poll() {
    if (body_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return std::nullopt;
    return body_.get();
  }

 private:
  std::future<Result<std::string>> body_;
  std::jthread thread_;
};

}  // namespace weir::host
