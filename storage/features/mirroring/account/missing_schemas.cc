// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/account/missing_schemas.h"

#include <algorithm>
#include <memory>
#include <ranges>
#include <set>
#include <utility>

#include "common/host/sleep.h"
#include "common/host/work.h"
#include "common/metadata/internal_topics.h"
#include "common/records/contents.h"
#include "common/schema/framing.h"
#include "storage/features/mirroring/compare/local_log.h"
#include "storage/features/mirroring/schemas/schema_sync.h"

namespace weir::mirror {
namespace {

constexpr Duration kSchemaSearchTime = std::chrono::seconds(3);
constexpr int64_t kTailOffsets = 10'000;
constexpr size_t kTailSliceBytes = 1 << 20;
// Binary data can look like countless ids.
constexpr size_t kTailIdsMax = 50;

struct TailIds {
  std::set<std::pair<schema::Part, schema::SchemaId>> ids;
  bool is_whole = true;
};

void AddIdsOf(const records::Record& record, TailIds& tail) {
  for (const schema::Part part : {schema::Part::kKey, schema::Part::kValue}) {
    const auto& field = part == schema::Part::kKey ? record.key : record.value;
    const auto frame = field ? schema::FrameOf(*field, record.headers, part) : std::nullopt;
    // A small serialized long begins like the id 0.
    if (!frame || frame->id == schema::SchemaId(0)) continue;
    tail.is_whole &= tail.ids.size() < kTailIdsMax;
    if (tail.ids.size() < kTailIdsMax) tail.ids.emplace(part, frame->id);
  }
}

TailIds WithIdsOf(const Bytes& batches, TailIds tail) {
  records::BatchRun run(batches);
  while (const auto batch = run.Next().value_or(std::nullopt)) {
    if (batch->header.is_control()) continue;
    const auto contents =
        records::Contents::Of(batch->header, batch->bytes, records::kBatchBytesMax);
    tail.is_whole &= contents.has_value();
    if (!contents) continue;
    records::RecordReader reader = contents->Records();
    auto record = reader.Next();
    for (; record && *record; record = reader.Next()) AddIdsOf(**record, tail);
    tail.is_whole &= record.has_value();
  }
  return tail;
}

// Its task can outlast the failover, which does not wait for a leader or for the registry.
struct SchemaSearch {
  static host::Task<void> Run(std::shared_ptr<SchemaSearch> self) {
    for (const auto& [name, id] : std::map(self->unsearched)) {
      if (!self->is_over && co_await self->SearchTopic(name, id)) self->unsearched.erase(name);
    }
    self->is_over = true;
  }

  host::Task<bool> SearchTopic(std::string name, TopicId topic) {
    std::vector<PartitionId> partitions;
    core->image().ForEachPartition(
        topic, [&](const PartitionId& id, const auto&) { partitions.push_back(id); });
    const auto all = co_await ReadLocalBounds(core, std::move(partitions));
    if (!all) co_return false;
    TailIds tail;
    for (const auto& [id, bounds] : *all) co_await ReadTail(id, bounds, &tail);
    std::string doubted;
    for (const auto& [part, id] : tail.ids) {
      admin::v1::GetSchemaRequest request;
      request.set_strict_context(true);
      request.set_subject(schema::DefaultSubjectOf(name, part));
      const Uuid* guid = std::get_if<Uuid>(&id);
      guid != nullptr ? request.set_guid(schema::GuidText(*guid))
                      : request.set_id(std::get<int32_t>(id));
      const auto found = co_await RegistrationTimeOf(core, mirror.name, request);
      const std::string text = guid != nullptr ? request.guid() : std::to_string(request.id());
      if (!found && found.error().code == ErrorCode::kInvalidRequest) {
        doubted += (doubted.empty() ? "" : " ") + text;
        continue;
      }
      tail.is_whole &= found.has_value();
      if (!found) continue;
      if (const std::optional<WallTime>& time = *found) {
        if (guid == nullptr && *time < mirror.created_at) older_ids.insert(request.id());
        continue;
      }
      account.LeftOut("schema", text,
                      "records of " + name +
                          " carry this id, and cannot be decoded until its schema is imported");
    }
    if (!doubted.empty()) {
      account.LeftOut("schema", doubted,
                      "records of " + name +
                          " carry these ids, and each may stand for another schema than the one "
                          "here; check how weir consume shows them");
    }
    co_return tail.is_whole;
  }

  host::Task<void> ReadTail(PartitionId id, LogBounds bounds, TailIds* tail) const {
    LocalLogReader log(*core, id);
    const Offset start(
        std::max(bounds.start.value(), bounds.high_watermark.value() - kTailOffsets));
    tail->is_whole &= start == bounds.start;
    for (Offset next = start; next < bounds.high_watermark;) {
      Answer<LogSlice> slice;
      if (!is_over) slice = co_await log.Read(next, kTailSliceBytes);
      if (!slice || slice->next <= next) {
        tail->is_whole = false;
        co_return;
      }
      next = slice->next;
      auto scan = [batches = slice->batches, before = *tail] { return WithIdsOf(batches, before); };
      *tail = co_await host::Computed(core->host.work, std::move(scan));
    }
  }

  const storage::ShardCore* core;
  metadata::Mirror mirror;
  std::map<std::string, TopicId> unsearched;
  Account account = {};
  std::set<int32_t> older_ids = {};
  bool is_over = false;
};

}  // namespace

void AddUncomparedSchemas(const metadata::Image& image, Account& account) {
  if (image.TopicNamed(metadata::kSchemasTopic) == nullptr) return;
  account.LeftOut(
      "schema", "",
      "the mirror has no --source-registry, so a copied record is misread if this cluster has "
      "another schema under its id; weir schema import --dry-run compares them");
}

host::Task<Account> FindMissingSchemas(const storage::ShardCore* core, metadata::Mirror mirror,
                                       std::map<std::string, TopicId> topics) {
  const auto search =
      std::make_shared<SchemaSearch>(SchemaSearch{core, std::move(mirror), std::move(topics)});
  const Instant deadline = core->host.clock.Now() + kSchemaSearchTime;
  host::Spawn(SchemaSearch::Run(search));
  while (!search->is_over && core->host.clock.Now() < deadline)
    co_await host::Sleep(core->host, std::chrono::milliseconds(5));
  search->is_over = true;
  if (const auto& rest = search->unsearched; !rest.empty()) {
    const std::string more =
        rest.size() == 1 ? "" : " and " + std::to_string(rest.size() - 1) + " more";
    search->account.LeftOut(
        "schema", "",
        "not all records of " + rest.begin()->first + more +
            " could be checked, so schemas from after the last round may be missing");
  }
  if (!search->older_ids.empty()) {
    std::string ids;
    for (const int32_t id : search->older_ids | std::views::reverse | std::views::take(10))
      ids += " " + std::to_string(id);
    search->account.LeftOut(
        "schema", "",
        "copied records carry ids that were registered here before the mirror, and are misread if "
        "the source gave one of them out after the last round; the highest are" +
            ids);
  }
  co_return search->account;
}

}  // namespace weir::mirror
