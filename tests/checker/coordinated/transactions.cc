// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/coordinated/transactions.h"

#include <algorithm>
#include <utility>

namespace weir::checker {
namespace {

std::string Where(const Place& place, Offset offset) {
  return place.name + '/' + std::to_string(place.partition.value()) + " offset " +
         std::to_string(offset.value());
}

}  // namespace

void Transactions::Fenced(const std::string& id, Instant sent) {
  fences_[id] = std::max(fences_[id], sent);
}

Transactions::Number Transactions::Begin(const std::string& id, Instant initialised) {
  transactions_.push_back({id, initialised});
  return Number(transactions_.size() - 1);
}

Transactions::Value Transactions::Sent(Number number, const std::string& key,
                                       const Value& original) {
  const Value value = "record " + std::to_string(records_.size());
  records_[value] = {number, key};
  if (records_.contains(original)) TransactionOf(number).originals.push_back(original);
  return value;
}

void Transactions::Acknowledged(const Value& value, const Place& place, Offset offset) {
  if (logs_[place].emplace(offset, value).second) return;
  findings_.Add(Checker::kTransactions, Where(place, offset), " is given to two records");
}

void Transactions::Committing(Number number) {
  Transaction& transaction = TransactionOf(number);
  transaction.is_committing = true;
  if (transaction.initialised < fences_[transaction.id])
    ShowAborted(number, "it was fenced before");
}

void Transactions::Committed(Number number) {
  ShowCommitted(number, "its commit was acknowledged");
}

void Transactions::Read(const Place& place, Offset from, Offset to,
                        const std::map<Offset, Value>& values) {
  for (const auto& [offset, value] : values) Saw(place, offset, value);
  const auto& log = logs_[place];
  for (auto each = log.lower_bound(from); each != log.end() && each->first < to; ++each) {
    if (!values.contains(each->first)) Missed(place, each->first, records_.at(each->second));
  }
}

void Transactions::ReadOffset(const std::string& label) {
  const auto sent = offsets_.find(label);
  if (sent != offsets_.end()) ShowCommitted(sent->second, "its offset " + label + " was read");
}

void Transactions::ExpectCopied(const std::string& topic) {
  for (const auto& [place, log] : logs_) {
    if (place.name != topic) continue;
    for (const auto& [offset, value] : log) {
      const Record& record = records_.at(value);
      if (record.is_copied || TransactionOf(record.transaction).committed.empty()) continue;
      findings_.Add(Checker::kCopies, Where(place, offset), " is never copied");
    }
  }
}

Offset Transactions::EndOf(const Place& place) const {
  const auto log = logs_.find(place);
  return log == logs_.end() || log->second.empty() ? Offset(0) : log->second.rbegin()->first + 1;
}

size_t Transactions::acknowledged() const {
  size_t count = 0;
  for (const auto& [place, log] : logs_) count += log.size();
  return count;
}

void Transactions::Saw(const Place& place, Offset offset, const Value& value) {
  const auto& log = logs_[place];
  if (!log.contains(offset) || log.at(offset) != value) {
    return findings_.Add(Checker::kTransactions, value, " is read at ", Where(place, offset),
                         ", where it was not acknowledged");
  }
  const Number number = records_.at(value).transaction;
  if (!TransactionOf(number).is_committing) ShowAborted(number, "nobody had asked to commit it");
  ShowCommitted(number, "a reader saw " + Where(place, offset));
}

void Transactions::Missed(const Place& place, Offset offset, const Record& record) {
  if (compacted_.contains(place.name) && MayBeSuperseded(place, offset, record.key)) return;
  ShowAborted(record.transaction, "a reader missed " + Where(place, offset));
}

bool Transactions::MayBeSuperseded(const Place& place, Offset offset, const std::string& key) {
  const auto& log = logs_.at(place);
  return std::any_of(log.upper_bound(offset), log.end(), [&](const auto& later) {
    const Record& record = records_.at(later.second);
    const Transaction& transaction = TransactionOf(record.transaction);
    return record.key == key && transaction.is_committing && transaction.aborted.empty();
  });
}

void Transactions::ShowCommitted(Number number, std::string evidence) {
  Transaction& transaction = TransactionOf(number);
  if (!transaction.committed.empty()) return;
  transaction.committed = std::move(evidence);
  Weigh(number);
  for (const Value& original : transaction.originals) {
    if (!std::exchange(records_.at(original).is_copied, true)) continue;
    findings_.Add(Checker::kCopies, original, " is copied again, by transaction ", number, " of ",
                  transaction.id);
  }
}

void Transactions::ShowAborted(Number number, std::string evidence) {
  Transaction& transaction = TransactionOf(number);
  if (!transaction.aborted.empty()) return;
  transaction.aborted = std::move(evidence);
  Weigh(number);
}

void Transactions::Weigh(Number number) {
  const Transaction& transaction = TransactionOf(number);
  if (transaction.committed.empty() || transaction.aborted.empty()) return;
  findings_.Add(Checker::kTransactions, "transaction ", number, " of ", transaction.id, ": ",
                transaction.committed, ", but ", transaction.aborted);
}

}  // namespace weir::checker
