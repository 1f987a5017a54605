// SPDX-License-Identifier: Apache-2.0
// Both ends of a transaction: a producer with a transactional id, of protocol 1 or 2 (KIP-890) as
// chance draws, and a read of what is committed. The agent outlives them. One strand, one call at a
// time.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/records/batch.h"
#include "storage/kafka/schema/fetch.h"
#include "tests/kafka/coordinated/agent.h"
#include "tests/kafka/coordinated/member.h"

namespace weir::kafka::coordinated {

struct Keyed {
  std::string key;
  std::string value;
};

// Each call tries until it succeeds or is refused for good. What a copy sends later is what the
// original would have sent then: a request that was long on its way.
class Transactor {
 public:
  Transactor(Agent& agent, std::string id, Duration timeout)
      : agent_(agent), id_(std::move(id)), timeout_(timeout), is_protocol_2_(agent.OneIn(2)) {}

  // A transaction may begin without Init.
  bool is_ready() const;
  // Fences all who had this id, and aborts what they left open.
  Task<void> Init();
  // Where the first of them lies.
  Task<std::optional<Offset>> Produce(Topic topic, PartitionIndex partition,
                                      std::vector<Keyed> batch);
  // The same for a whole batch that names no producer yet. It is not compressed with zstd.
  Task<std::optional<Offset>> ProduceBatch(Topic topic, PartitionIndex partition, Bytes batch);
  Task<bool> CommitOffset(const Member& member, Bookmark bookmark);
  // For a consumer that assigns its partitions itself.
  Task<bool> CommitOffset(std::string group, Topic topic, Bookmark bookmark);
  Task<bool> Commit() { return End(true); }
  Task<bool> Abort() { return End(false); }

  const std::string& id() const { return id_; }

 private:
  // The version of a request says which protocol is spoken.
  template <class Api>
  int DrawVersion(int first_of_protocol_2, int least = 0) {
    return is_protocol_2_ ? agent_.DrawVersion<Api>(first_of_protocol_2)
                          : agent_.DrawVersion<Api>(least, first_of_protocol_2 - 1);
  }

  Addressee coordinator() const { return {Addressee::kTransaction, id_}; }
  Task<bool> TryInit();
  // Makes a partition or a group part of the transaction, where that is the client's work.
  Task<bool> Add(Addressee part);
  Task<bool> AddPartition(Addressee leader);
  Task<bool> AddOffsets(std::string group);
  Task<bool> CommitOffsetAs(MemberConfig config, Standing standing, Bookmark bookmark);
  Task<bool> End(bool commits);
  Bytes Seal(const Bytes& batch, int32_t sequence) const;
  void Become(ProducerId producer, ProducerEpoch epoch);

  Agent& agent_;
  const std::string id_;
  const Duration timeout_;
  const bool is_protocol_2_;
  ProducerId producer_ = kNoProducer;
  ProducerEpoch epoch_{-1};
  std::map<Addressee, int32_t> sequences_;
  std::set<Addressee> added_;
  bool needs_epoch_ = true;
  size_t given_up_before_init_ = 0;
};

struct Fetched {
  // Without markers, and without what was aborted.
  std::map<Offset, std::string> values;
  Offset next;
  Offset high_watermark;
  Offset last_stable_offset;
  // The batches that `values` come from. The first may begin before the requested offset.
  std::vector<records::BatchRun::Batch> batches;
};

// What a consumer takes from the answer to a fetch at `from`.
Fetched Sift(const FetchResponse::Partition& answer, Offset from);

// One attempt. With an `isolation_level` of 0, aborted records are returned too.
Task<std::optional<Fetched>> FetchLog(Agent& agent, Topic topic, PartitionIndex partition,
                                      Offset from, int8_t isolation_level, int version_min);

// One attempt, with read_committed.
Task<std::optional<Fetched>> FetchCommitted(Agent& agent, Topic topic, PartitionIndex partition,
                                            Offset from);

}  // namespace weir::kafka::coordinated
