// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/journal.h"

#include <glog/logging.h>

#include <utility>

#include "storage/journal/opening.h"
#include "storage/journal/writer.h"

namespace weir::journal {
namespace {

class FileStream final : public Stream {
 public:
  FileStream(std::shared_ptr<Writer> writer, PartitionId partition)
      : writer_(std::move(writer)), partition_(partition) {}
  ~FileStream() override { writer_->Detach(partition_); }
  FileStream(const FileStream&) = delete;
  FileStream& operator=(const FileStream&) = delete;

  std::optional<Ticket> Append(Offset base, Offset end, LeaderEpoch epoch,
                               Pieces batches) override {
    CHECK_LT(base, end);
    if (SizeOf(batches) > writer_->progress().append_bytes_max) return std::nullopt;
    const auto length = static_cast<uint32_t>(SizeOf(batches));
    RecordHead head{partition_, RecordKind::kAppend, base, end, epoch, length};
    return writer_->Tell(head, std::move(batches));
  }
  void AppendIdentifier(const Extent& batch) override {
    CHECK_LT(batch.base, batch.end);
    CHECK_GT(batch.length, 0U);
    writer_->Tell({partition_, RecordKind::kIdentifier, batch.base, batch.end, batch.epoch,
                   batch.length, batch.checksum},
                  {});
  }
  Ticket Forget() override {
    return writer_->Tell({.partition = partition_, .kind = RecordKind::kForget}, {});
  }
  size_t backlog_bytes_max() const override { return writer_->progress().backlog_bytes_max; }
  Ticket newest() const override { return writer_->progress().newest; }
  void Synced(Ticket mark) override { writer_->Synced(partition_, mark); }

 private:
  const std::shared_ptr<Writer> writer_;
  const PartitionId partition_;
};

class FileJournal final : public Journal {
 public:
  explicit FileJournal(std::shared_ptr<Writer> writer) : writer_(std::move(writer)) {}
  ~FileJournal() override { writer_->Abandon(); }
  FileJournal(const FileJournal&) = delete;
  FileJournal& operator=(const FileJournal&) = delete;

  std::unique_ptr<Stream> Attach(const PartitionId& partition, StreamEvents* events) override {
    writer_->Attach(partition, events);
    return std::make_unique<FileStream>(writer_, partition);
  }
  bool Knows(const PartitionId& partition) const override { return writer_->Knows(partition); }
  Tail TailOf(const PartitionId& partition) const override {
    return Knows(partition) ? writer_->TailOf(partition) : Tail();
  }
  void Search(const PartitionId& partition, Callback<void(Result<Tail>)> done) override {
    writer_->Search(partition, std::move(done));
  }
  void Read(const Extent& extent, Callback<void(Result<Bytes>)> done) override {
    writer_->Read(extent, std::move(done));
  }
  bool has_lost_records() const override { return writer_->has_lost_records(); }
  bool is_first_start() const override { return writer_->is_first_start(); }
  std::vector<PartitionId> Unclaimed() const override { return writer_->Unclaimed(); }
  void Forget(const PartitionId& partition, Callback<void(Result<void>)> done) override {
    writer_->Forget(partition, std::move(done));
  }
  void Close(Callback<void(Result<void>)> done) override { writer_->Close(std::move(done)); }
  const std::optional<Error>& failure() const override { return writer_->failure(); }
  Progress progress() const override { return writer_->progress(); }
  uint64_t frames() const override { return writer_->frames(); }
  Usage usage() const override { return writer_->usage(); }

 private:
  const std::shared_ptr<Writer> writer_;
};

host::Task<Result<std::unique_ptr<Journal>>> Open(host::Host host, std::string path,
                                                  JournalOptions options) {
  auto opened = co_await OpenFrames(host, path, options);
  if (!opened) co_return std::unexpected(opened.error().While("opening the journal"));
  const bool has_records = opened->summary.size() > FrameHead::kBytes;
  auto writer = std::make_shared<Writer>(host, std::move(path), options, std::move(*opened));
  if (has_records) writer->ScheduleClosingFrame();
  co_return std::make_unique<FileJournal>(std::move(writer));
}

}  // namespace

std::optional<Offset> Journal::PutsBackFrom(const PartitionId& partition) const {
  const Tail tail = TailOf(partition);
  return tail.empty() ? std::nullopt : std::optional(tail.front().base);
}

void OpenJournal(host::Host host, std::string path, JournalOptions options,
                 Callback<void(Result<std::unique_ptr<Journal>>)> done) {
  CHECK_GE(options.bytes, kBytesMin);
  CHECK_GE(options.step_bytes, kBytesMin);
  host::Spawn(Open(host, std::move(path), options), std::move(done));
}

}  // namespace weir::journal
