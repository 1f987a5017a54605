// SPDX-License-Identifier: Apache-2.0
// One client's way to coordinators and leaders, for coroutines: it finds who is meant, asks, and
// looks anew after a failure. A refusal that no client of Kafka expects fails a CHECK. What waits
// for an agent that is destroyed never goes on, as if its process had died. One strand.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/host/task.h"
#include "tests/kafka/line.h"

namespace weir::kafka::coordinated {

using host::Task;

struct Topic {
  std::string name;
  Uuid id;
  int32_t partitions = 0;
};

// The coordinator of a group or of a transactional id, or the leader of a topic's partition.
struct Addressee {
  // The first two are FindCoordinator's key types.
  enum Kind : int8_t { kGroup, kTransaction, kLeader };

  Kind kind = kGroup;
  std::string name;
  PartitionIndex partition;
  auto operator<=>(const Addressee&) const = default;
};

template <class Api>
struct Reply : Received<Api> {
  // NETWORK_EXCEPTION where no answer came.
  ErrorCode code = ErrorCode::kNetworkException;

  bool ok() const { return code == ErrorCode::kNone; }
};

template <class Response>
int16_t CodeAtTop(const Response& response) {
  return response.error_code;
}

// The same request may succeed later, and may have had its effect already.
bool IsPassing(ErrorCode code);

int32_t MillisecondsOf(Duration time);

class Agent {
 public:
  // Finds the error code in an answer.
  template <class Api>
  using CodeOf = int16_t (*)(const typename Api::Response&);

  // `nodes`: where it may begin to ask.
  Agent(host::Host host, std::vector<host::Endpoint> nodes)
      : host_(host), nodes_(std::move(nodes)) {}

  // One attempt. After a passing failure it returns when it is time for the next.
  template <class Api>
  Task<Reply<Api>> Ask(Addressee whom, const typename Api::Request& request, int version,
                       CodeOf<Api> code_of = CodeAtTop) {
    Reply<Api> reply;
    if (auto received = co_await Exchange<Api>(*co_await Find(whom), request, version)) {
      const auto code = static_cast<ErrorCode>(code_of(received->response));
      reply = {std::move(*received), code};
    }
    if (!reply.ok()) co_await Failed(whom, PartOf(request, version), reply.code);
    co_return reply;
  }

  // As many attempts as it takes to succeed, or to be refused for good.
  template <class Api>
  Task<Reply<Api>> Insist(Addressee whom, const typename Api::Request& request, int version,
                          CodeOf<Api> code_of = CodeAtTop) {
    while (true) {
      Reply<Api> reply = co_await Ask<Api>(whom, request, version, code_of);
      if (!IsPassing(reply.code)) co_return reply;
    }
  }

  // For a cluster whose operator may cause this refusal, as with an unclean election.
  void AlsoExpect(ErrorCode code) { also_expected_.insert(code); }

  Task<void> Sleep(Duration time);

  // Any that is served, within these bounds.
  template <class Api>
  int DrawVersion(int least = 0, int most = INT16_MAX) {
    const Versions served = ApiWithKey(Api::Request::kMessage.api_key)->served();
    return Draw(std::max<int>(least, served.first), std::min<int>(most, served.last));
  }
  int Draw(int least, int most);
  bool OneIn(int cases) { return Draw(1, cases) == 1; }

  const host::Host& host() const { return host_; }
  Instant now() const { return host_.clock.Now(); }
  // Requests that were given up, each of which may yet arrive.
  size_t given_up() const { return given_up_; }

 private:
  template <class Api>
  static auto Exchange(Line& line, const typename Api::Request& request, int version) {
    return host::Await<std::optional<Received<Api>>>([&line, &request, version](auto done) {
      line.AskToKeep<Api>(request, version, std::move(done));
    });
  }

  Task<Line*> Find(Addressee whom);
  // Null where the node that was asked does not tell.
  Task<Line*> FindCoordinator(Addressee whom);
  Task<Line*> FindLeader(Addressee whom);
  Task<void> Failed(Addressee whom, Part request, ErrorCode code);
  Line& LineTo(const host::Endpoint& node);
  Line& NextLine();

  host::Host host_;
  const std::vector<host::Endpoint> nodes_;
  std::map<host::Endpoint, Line> lines_;
  std::map<Addressee, Line*> found_;
  std::set<ErrorCode> also_expected_;
  uint64_t turn_ = host_.random.Next();
  size_t given_up_ = 0;
  Lifetime lifetime_;
};

}  // namespace weir::kafka::coordinated
