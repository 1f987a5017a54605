// SPDX-License-Identifier: Apache-2.0
// What clients need not say in every Fetch, nor nodes in every answer (KIP-227): a session
// remembers which partitions its client reads, and what it was told of them. Pure.
//
// A partition that has had nothing for its client for many requests becomes idle. Requests leave it
// out until a watch says that it is ready, so a fetch costs nothing for its idle partitions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/base/uuid.h"
#include "storage/kafka/schema/fetch.h"

namespace weir::kafka {

// Whoever finds no room has no session, and says everything each time.
struct FetchSessionBounds {
  // max.incremental.fetch.session.cache.slots
  size_t sessions = 1000;
  size_t bytes = 32 << 20;
};

class FetchSessions {
 public:
  // A partition that a client reads.
  struct Wanted {
    // By its name, or by its id.
    Bytes topic;
    Uuid topic_id;
    FetchRequest::Partition partition;
  };

  struct Session;

  // One request, from Begin to Respond.
  struct Round {
    // In the order in which they are to be read; names may point into the request.
    std::vector<Wanted> wanted = {};
    bool by_id = false;
    // Another session begins with its answer.
    bool opens = false;
    // Null: it has none.
    std::shared_ptr<Session> session = nullptr;
    int32_t epoch = 0;
    // Of the session that it opens.
    std::string owner = {};
    // Partitions may become idle with its response.
    bool allows_idle = false;
    // `wanted` lacks some of the session's partitions.
    bool omits_idle = false;
    // How often ready partitions were added to it.
    int additions = 0;

    // Whether partitions that it omits are ready.
    bool HasReady() const;
    // `ready` is called each time that HasReady may have become true, until a later round asks.
    void WhenReady(Task0 ready) const;
    // Adds them to the end of `wanted`, which need not have been kept.
    void AddReady();
  };

  // A partition that has become idle. The caller watches it, and calls `changed` once it has
  // another log start offset or high watermark, or cannot be read.
  struct Idle {
    // Its position in `wanted`.
    size_t place = 0;
    Offset log_start;
    Offset high_watermark;
    std::weak_ptr<Task0> changed;
  };

  explicit FetchSessions(uint64_t seed, FetchSessionBounds bounds = {})
      : random_(seed), bounds_(bounds) {}

  // FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH or FETCH_SESSION_TOPIC_ID_ERROR. A
  // session does not exist for other principals than the one that opened it. `metadata` is the
  // index of the node's metadata, any change of which can change a response.
  Answer<Round> Begin(const FetchRequest& request, int version, Instant now,
                      std::string_view principal = {}, LogIndex metadata = {});

  // `read` has one for each that was wanted. In a session, what the client knows is left out. Names
  // point into `round`. Without `idle`, no partition becomes idle.
  FetchResponse Respond(const Round& round, std::vector<FetchResponse::Partition> read, Instant now,
                        std::vector<Idle>* idle = nullptr);

  size_t size() const { return sessions_.size(); }

 private:
  using Sessions = std::map<int32_t, std::shared_ptr<Session>>;

  Answer<Round> GoOn(Session& session, const FetchRequest& request, Instant now, LogIndex metadata);
  int32_t Open(const Round& round, const std::vector<FetchResponse::Partition>& read, Instant now);
  bool MakeRoom(const Session& session, Instant now);
  bool HasRoom(const Session& session) const;
  void Close(int32_t id);

  std::mt19937_64 random_;
  const FetchSessionBounds bounds_;
  Sessions sessions_;
  // Invariant: what all of them take.
  size_t bytes_ = 0;
};

}  // namespace weir::kafka
