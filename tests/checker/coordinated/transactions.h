// SPDX-License-Identifier: Apache-2.0
// What transactional producers were told, held against what readers of committed records see. Each
// answer and each read is evidence that a transaction committed or that it aborted, and none may
// have both. A record is read at the offset that was acknowledged and nowhere else, so that all see
// one order. Pure; all instants are of one clock, and the findings outlive this.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/base/time.h"
#include "tests/checker/coordinated/place.h"
#include "tests/checker/findings.h"

namespace weir::checker {

class Transactions {
 public:
  using Number = Strong<struct TransactionNumberTag, size_t>;
  // No two records have the same.
  using Value = std::string;

  explicit Transactions(Findings& findings) : findings_(findings) {}

  // A record of it may be gone where a later one of its key has committed.
  void AllowCompaction(const std::string& topic) { compacted_.insert(topic); }

  // An InitProducerId that was first sent then is answered.
  void Fenced(const std::string& id, Instant sent);
  // `initialised`: when the InitProducerId of its producer was answered.
  Number Begin(const std::string& id, Instant initialised);
  // `original`: the record of which it is to be the only copy; empty if it is none.
  Value Sent(Number number, const std::string& key, const Value& original = {});
  void Acknowledged(const Value& value, const Place& place, Offset offset);
  // The transaction commits a group's offset, which has this label.
  void SentOffset(Number number, const std::string& label) { offsets_.emplace(label, number); }
  // Before EndTxn is sent, and after all records are acknowledged.
  void Committing(Number number);
  void Committed(Number number);

  // All that a reader was handed of [from, to).
  void Read(const Place& place, Offset from, Offset to, const std::map<Offset, Value>& values);
  // A stable OffsetFetch has returned it. Compaction may have left no other trace of its
  // transaction.
  void ReadOffset(const std::string& label);
  // Once it and its copies are read to their ends: each of its committed records has a copy.
  void ExpectCopied(const std::string& topic);

  // One past the last record that was acknowledged.
  Offset EndOf(const Place& place) const;
  size_t sent() const { return records_.size(); }
  size_t acknowledged() const;

 private:
  struct Transaction {
    std::string id;
    Instant initialised;
    std::vector<Value> originals;
    bool is_committing = false;
    // The first evidence of each kind, in words.
    std::string committed;
    std::string aborted;
  };
  struct Record {
    Number transaction;
    std::string key;
    bool is_copied = false;
  };

  Transaction& TransactionOf(Number number) { return transactions_.at(number.value()); }
  void Saw(const Place& place, Offset offset, const Value& value);
  void Missed(const Place& place, Offset offset, const Record& record);
  bool MayBeSuperseded(const Place& place, Offset offset, const std::string& key);
  void ShowCommitted(Number number, std::string evidence);
  void ShowAborted(Number number, std::string evidence);
  void Weigh(Number number);

  Findings& findings_;
  std::set<std::string> compacted_;
  // By transactional id: who was initialised before this commits no more.
  std::map<std::string, Instant> fences_;
  std::vector<Transaction> transactions_;
  std::map<Value, Record> records_;
  std::map<std::string, Number> offsets_;
  // As they were acknowledged.
  std::map<Place, std::map<Offset, Value>> logs_;
};

}  // namespace weir::checker
