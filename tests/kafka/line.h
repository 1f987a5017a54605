// SPDX-License-Identifier: Apache-2.0
// A client's way to one node, over as many connections as it takes: whoever asks hears of it too
// where no answer comes. A node that is silent for too long is given up, with all that it was
// asked. One strand.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "tests/kafka/client.h"

namespace weir::kafka {

class Line {
 public:
  Line(host::Host host, host::Endpoint to, Duration patience = std::chrono::seconds(5),
       ClientOptions options = {})
      : host_(host), to_(std::move(to)), patience_(patience), options_(std::move(options)) {}

  // `done` hears null where the answer is lost.
  template <class Api>
  void Ask(const typename Api::Request& request, int version,
           Callback<void(const typename Api::Response*)> done) {
    AskToKeep<Api>(request, version, [done = std::move(done)](auto received) mutable {
      done(received ? &received->response : nullptr);
    });
  }

  // The same for whoever needs the answer after `done` has returned.
  template <class Api>
  void AskToKeep(const typename Api::Request& request, int version,
                 Callback<void(std::optional<Received<Api>>)> done) {
    if (!client_) client_ = std::make_unique<Client>(host_, to_, [this] { GiveUp(); }, options_);
    const uint64_t number = ++last_;
    auto waits = std::make_shared<decltype(done)>(std::move(done));
    unanswered_[number] = [waits] { (*waits)(std::nullopt); };
    client_->Send<Api>(request, version, [this, number, waits](Received<Api> received) {
      unanswered_.erase(number);
      (*waits)(std::move(received));
    });
    host_.strand.RunAt(host_.clock.Now() + patience_, lifetime_.Bind([this, number] {
      if (unanswered_.contains(number)) GiveUp();
    }));
  }

  size_t unanswered() const { return unanswered_.size(); }

 private:
  void GiveUp() {
    client_.reset();
    for (auto& [number, tell] : std::exchange(unanswered_, {})) tell();
  }

  host::Host host_;
  const host::Endpoint to_;
  const Duration patience_;
  const ClientOptions options_;
  std::unique_ptr<Client> client_;
  uint64_t last_ = 0;
  std::map<uint64_t, Callback<void()>> unanswered_;
  Lifetime lifetime_;
};

}  // namespace weir::kafka
