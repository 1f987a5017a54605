// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/object_pipeline.h"

#include <glog/logging.h>

#include <algorithm>
#include <span>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::tier {
namespace {

// Uploads pause at this many objects while nothing can be committed.
constexpr size_t kUncommittedObjectsMax = 128;

}  // namespace

ObjectPipeline::ObjectPipeline(UploadServices& services, PartitionId id, LeaderEpoch epoch,
                               std::shared_ptr<ObjectNames> names, std::function<void()> changed)
    : services_(services),
      id_(id),
      epoch_(epoch),
      names_(std::move(names)),
      changed_(std::move(changed)) {}

bool ObjectPipeline::can_cut() const {
  if (PLANTED_BUG("tier: a failed upload is not retried") && backoff_.error()) return false;
  return cut_ == nullptr && objects_.size() < kUncommittedObjectsMax;
}

ObjectPipeline::Uploaded ObjectPipeline::uploaded() const {
  Uploaded uploaded;
  for (const Object& object : objects_) {
    if (!object.is_uploaded) break;
    uploaded.objects.push_back(object.entry);
    uploaded.holds.insert(object.hold.serial());
    uploaded.last_epoch = object.last_epoch;
  }
  return uploaded;
}

void ObjectPipeline::Cut(Offset limit, int64_t bytes, int64_t bytes_max,
                         const metadata::RemoteLog& remote) {
  CHECK(cut_ == nullptr);
  CHECK(producers_ != nullptr || objects_.empty());
  cut_ = std::make_unique<Lifetime>();
  auto find_log = cut_->Bind([this](log::Log*& found) {
    const partition::Partition* leader = services_.Leader(id_, epoch_);
    if (leader != nullptr) found = leader->settled_log();
  });
  auto log = [find_log]() mutable {
    log::Log* found = nullptr;
    find_log(found);
    return found;
  };
  host::Spawn<Result<CutObject>>(
      CutNextObject(services_, {id_, log, next_, limit, bytes, bytes_max, producers_, remote}),
      cut_->Bind([this, limit](Result<CutObject> cut) {
        CutDone(limit, std::move(cut));
        changed_();
      }));
}

void ObjectPipeline::CutDone(Offset limit, Result<CutObject> cut) {
  cut_.reset();
  if (services_.Leader(id_, epoch_) == nullptr) return;
  if (!cut) return services_.Failed(id_, backoff_, cut.error());
  auto before = std::exchange(producers_, std::move(cut->producers));
  if (!cut->object) {
    next_ = limit;
    return;
  }
  FloorHold hold(names_);
  ManifestEntry& entry = cut->object->entry;
  entry.id = names_->Next(services_.env.host.random.Next());
  if (PLANTED_BUG("tier: a name is used twice")) {
    entry.id = {{epoch_, 0}, static_cast<uint64_t>(entry.base.value())};
  }
  next_ = entry.end;
  objects_.push_back({entry, cut->object->last_epoch, std::move(hold), std::move(before),
                      PLANTED_BUG("tier: an object is committed before it is uploaded")});
  if (cut->object->content.empty()) {
    objects_.back().is_uploaded = objects_.back().is_missing = true;
    return;
  }
  auto done = [this, id = entry.id, memory = std::move(cut->memory)](const Result<void>& outcome) {
    PutDone(id, outcome);
    changed_();
  };
  services_.scope.store().Put(KeyOf(services_.KeysOf(id_), entry), std::move(cut->object->content),
                              lifetime_.Bind(std::move(done)));
}

void ObjectPipeline::PutDone(const ObjectId& id, const Result<void>& outcome) {
  services_.BucketAnswered(outcome);
  const auto object = std::ranges::find_if(
      objects_, [&](const Object& each) { return each.entry.id == id && !each.is_uploaded; });
  // It was abandoned, and the sweep may have looked for it before it arrived.
  if (object == objects_.end()) return names_->AddGarbage();
  if (outcome) {
    object->is_uploaded = true;
    object->producers_before.reset();
    return backoff_.Clear();
  }
  next_ = object->entry.base;
  producers_ = std::move(object->producers_before);
  objects_.erase(object, objects_.end());
  cut_.reset();
  services_.Failed(id_, backoff_, outcome.error());
}

void ObjectPipeline::Committed(size_t count) {
  CHECK_LE(count, objects_.size());
  for (Object& object : std::span(objects_).first(count)) {
    object.hold.MarkCommitted();
    if (object.is_missing) ReportMissing(object.entry);
  }
  objects_.erase(objects_.begin(), objects_.begin() + static_cast<ptrdiff_t>(count));
}

void ObjectPipeline::ReportMissing(const ManifestEntry& entry) {
  const Error error{Error::Kind::kNotFound,
                    "its records are neither on disk nor in the bucket, as after a recovery of "
                    "older metadata"};
  const DamagedObject damaged{id_, entry.base, entry.end, error};
  services_.env.host.strand.Post(
      lifetime_.Bind([this, key = KeyOf(services_.KeysOf(id_), entry), damaged] {
        services_.env.status.AddDamaged(key, damaged);
      }));
}

void ObjectPipeline::Reset(Offset next) {
  objects_.clear();
  cut_.reset();
  producers_.reset();
  next_ = next;
}

void ObjectPipeline::ReleaseMemory() {
  CHECK(is_idle());
  producers_.reset();
  objects_.shrink_to_fit();
}

}  // namespace weir::tier
