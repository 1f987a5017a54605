// SPDX-License-Identifier: Apache-2.0
#include "storage/log/log.h"

#include <utility>

#include "storage/log/recovery.h"
#include "storage/log/saved_journal.h"
#include "storage/log/store/store.h"

namespace weir::log {
namespace {

class FileLog final : public Log {
 public:
  explicit FileLog(std::shared_ptr<Store> store) : store_(std::move(store)) {}
  ~FileLog() override { store_->Abandon(); }

  Offset start() const override { return store_->ends().start; }
  Offset end() const override { return store_->ends().end; }
  Offset written() const override { return store_->ends().written; }
  Offset durable() const override { return store_->ends().durable; }
  const LeaderEpochs& epochs() const override { return store_->epochs(); }

  Answer<Appended> AppendAsLeader(Bytes batch, LeaderEpoch epoch, Origin origin,
                                  WallTime now) override {
    auto appended = store_->AppendAsLeader(batch, epoch, origin, now);
    if (appended) return appended;
    // The next batch may be appended before whoever observed this one hears of its rejection.
    if (const auto header = records::ParseHeader(batch.view())) {
      ObserveRejection(*header, appended.error().code);
    }
    return appended;
  }
  std::optional<records::BatchHeader> ObserveSequence(const Bytes& batch,
                                                      TransactionProtocol protocol) override {
    return store_->ObserveSequence(batch, protocol);
  }
  void ObserveRejection(const records::BatchHeader& header, ErrorCode code) override {
    store_->ObserveRejection(header, code);
  }
  Answer<void> AppendAsFollower(Bytes batches, LeaderEpoch epoch) override {
    return store_->AppendAsFollower(std::move(batches), epoch);
  }
  void Truncate(Offset end, Callback<void(Result<void>)> done) override {
    store_->Truncate(end, std::move(done));
  }
  void Restart(Offset start, Producers inherited, Callback<void(Result<void>)> done) override {
    store_->Restart(start, std::move(inherited), std::move(done));
  }
  void ForgetRoutes(const std::function<bool(LogIndex)>& is_deleted) override {
    store_->ForgetRoutes(is_deleted);
  }
  void DeleteBefore(Offset start, Callback<void(Result<void>)> done) override {
    store_->DeleteBefore(start, std::move(done));
  }
  void Upkeep(Offset limit, std::optional<WallTime> now) override { store_->Keep(limit, now); }
  void SetOptions(const LogOptions& options) override { store_->SetOptions(options); }
  void Read(Offset from, Offset limit, size_t max_bytes,
            Callback<void(Result<Bytes>)> done) override {
    store_->Read(from, limit, {max_bytes, LargeFirst::kWhole}, std::move(done));
  }
  void ReadWithin(Offset from, Offset limit, size_t max_bytes,
                  Callback<void(Result<Bytes>)> done) override {
    store_->Read(from, limit, {max_bytes, LargeFirst::kHeader}, std::move(done));
  }
  std::optional<Batches> ReadRecent(Offset from, Offset limit, size_t max_bytes) const override {
    return store_->ReadRecent(from, limit, max_bytes);
  }
  void OffsetForTime(WallTime at, Offset limit,
                     Callback<void(Result<std::optional<TimedOffset>>)> done) override {
    store_->OffsetForTime(at, limit, std::move(done));
  }
  void SkipByTime(WallTime at, Offset from, Offset limit, Callback<void(Offset)> done) override {
    store_->SkipByTime(at, from, limit, std::move(done));
  }
  uint64_t bytes() const override { return store_->bytes(); }
  Suffix SuffixFrom(Offset from) const override { return store_->SuffixFrom(from); }
  Offset StartUnder(const RetentionRules& rules, Offset limit, WallTime now) const override {
    return store_->StartUnder(rules, limit, now);
  }
  bool may_have_gaps() const override { return store_->may_have_gaps(); }
  std::vector<ClosedSegment> ClosedSegments() const override { return store_->ClosedSegments(); }
  const Transactions& transactions() const override { return store_->transactions(); }
  bool awaits_producer_state() const override { return store_->awaits_producer_state(); }
  void FindAborted(Offset from, Offset to,
                   Callback<void(Result<std::vector<AbortedTransaction>>)> done) override {
    store_->FindAborted(from, to, std::move(done));
  }
  const Producers& producers() const override { return store_->producers(); }
  std::map<ProducerId, std::vector<Offset>> ProducerBatches() const override {
    return store_->ProducerBatches();
  }
  std::string CleanedPath(Offset base) const override { return store_->CleanedPath(base); }
  void Replace(std::vector<Offset> bases, Callback<void(Result<void>)> done) override {
    store_->Replace(std::move(bases), std::move(done));
  }
  void Prepend(Prefix prefix, Callback<void(Result<void>)> done) override {
    store_->Prepend(std::move(prefix), std::move(done));
  }
  std::string PrefixPath() const override { return store_->PrefixPath(); }
  void Scrub(Offset from, size_t max_bytes, Callback<void(Result<Scrubbed>)> done) override {
    store_->Scrub(from, max_bytes, std::move(done));
  }
  void Repair(BatchSource source, Callback<void(Result<void>)> done) override {
    store_->Repair(std::move(source), std::move(done));
  }
  void Substitutes(Offset from, Offset to, Callback<void(Result<Bytes>)> done) override {
    store_->Substitutes(from, to, std::move(done));
  }
  const std::vector<Damage>& damages() const override { return store_->damages(); }
  bool is_end_unverified() const override { return store_->end_doubt() != EndDoubt::kNone; }
  bool may_lack_end() const override { return store_->end_doubt() == EndDoubt::kMayLack; }
  bool has_lost_start() const override { return store_->has_lost_start(); }
  Offset unconfirmed_from() const override { return store_->unconfirmed_from(); }
  void ConfirmEnd() override { store_->ConfirmEnd(); }
  void Close(Callback<void(Result<void>)> done) override { store_->Close(std::move(done)); }

 private:
  std::shared_ptr<Store> store_;
};

JournalCopies CopiesIn(const InDirectory& in) {
  if (in.journal == nullptr) return {};
  return {.journal = in.journal,
          .partition = in.partition,
          .tail = in.journal->TailOf(in.partition),
          .is_incomplete = in.has_crashed && in.journal->has_lost_records(),
          .is_first_start = in.journal->is_first_start()};
}

host::Task<Result<std::unique_ptr<Log>>> OpenWith(JournalCopies copies, host::Host host,
                                                  std::string folder, LogOptions options,
                                                  LogEvents* events, InDirectory in) {
  auto recovered = co_await Recover(host.disk, host.clock.WallNow(), folder, options, copies,
                                    in.recoveries, in.has_page_cache);
  if (!recovered) {
    co_return std::unexpected(recovered.error().While("opening the log in " + folder));
  }
  if (in.has_crashed) recovered->Doubt(EndDoubt::kUnverified);
  if (copies.is_incomplete && options.flush) recovered->Doubt(EndDoubt::kMayLack);
  auto store = Store::Make(host, std::move(folder), options, events, std::move(*recovered));
  store->Share(in.recent);
  store->ShareTurns(in.recoveries);
  if (in.index_budget) store->ShareIndexBudget(in.index_budget);
  Result<void> done;
  if (in.journal != nullptr) done = co_await store->Join(in, std::move(copies));
  if (done) done = co_await store->CheckpointClosedSegments();
  if (!done) {
    store->Abandon();
    co_return std::unexpected(done.error().While("opening the log in " + store->folder()));
  }
  std::unique_ptr<Log> log = std::make_unique<FileLog>(std::move(store));
  co_return std::move(log);
}

// A clean close leaves everything in the log's own files.
host::Task<Result<void>> ReplaySavedJournal(host::Host host, std::string folder, LogOptions options,
                                            InDirectory in) {
  CO_ASSIGN_OR_RETURN(const auto saved, co_await OpenSavedJournal(host, folder));
  in.journal = saved.get();
  in.has_crashed = true;
  in.has_page_cache = false;
  JournalCopies copies = CopiesIn(in);
  copies.is_saved = true;
  CO_ASSIGN_OR_RETURN(const auto log,
                      co_await OpenWith(std::move(copies), host, folder, options, nullptr, in));
  co_return co_await host::Await<Result<void>>([&](auto done) { log->Close(std::move(done)); });
}

host::Task<Result<std::unique_ptr<Log>>> Open(host::Host host, std::string folder,
                                              LogOptions options, LogEvents* events,
                                              InDirectory in) {
  const JournalCopies copies = CopiesIn(in);
  auto log = co_await OpenWith(copies, host, folder, options, events, in);
  if (!log && log.error().kind == Error::Kind::kInUse && in.journal != nullptr) {
    // If the directory's journal still has the batches, saving them may have been interrupted.
    if (copies.tail.empty()) {
      CO_RETURN_IF_ERROR(co_await ReplaySavedJournal(host, folder, options, in));
    }
    CO_RETURN_IF_ERROR(co_await RemoveSavedJournal(host, folder));
    log = co_await OpenWith(copies, host, folder, options, events, in);
  }
  if (!log && log.error().kind == Error::Kind::kCorrupt && !copies.tail.empty()) {
    CO_RETURN_IF_ERROR(co_await SaveJournal(host, folder, copies));
  }
  co_return std::move(log);
}

}  // namespace

void OpenLog(host::Host host, std::string folder, LogOptions options, LogEvents* events,
             InDirectory in, Callback<void(Result<std::unique_ptr<Log>>)> done) {
  host::Spawn(Open(host, std::move(folder), options, events, in), std::move(done));
}

void OpenLog(host::Host host, std::string folder, LogOptions options, LogEvents* events,
             Callback<void(Result<std::unique_ptr<Log>>)> done) {
  OpenLog(host, std::move(folder), options, events, {}, std::move(done));
}

}  // namespace weir::log
