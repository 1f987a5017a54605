// SPDX-License-Identifier: Apache-2.0
// Restores one topic from a backup into the running cluster (docs/design/restore.md#one-topic). Its
// progress is in the bucket, so any node can complete what another began. One strand.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/host/task.h"
#include "proto/admin/restore.pb.h"
#include "storage/features/backup/restore/backup_choice.h"
#include "storage/features/backup/restore/controller_calls.h"
#include "storage/features/backup/restore/restore_service.h"
#include "storage/features/backup/restore/topic_copy.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

class TopicRestorer {
 public:
  using Request = admin::v1::RestoreTopicRequest;
  using Response = admin::v1::RestoreTopicResponse;

  explicit TopicRestorer(RestoreDependencies dependencies)
      : with_(std::move(dependencies)), scope_(with_.host) {}

  // One call at a time.
  host::Task<Answer<Response>> Run(Request request);

 private:
  struct Source {
    BackupName name;
    Backup backup;
    TopicId topic;
    // They had the same name.
    std::vector<SavedTopic> others = {};
  };

  struct Job {
    Request request;
    Response response;
    // Null once it has ended.
    std::unique_ptr<TopicCopy> copy;
    Answer<void> outcome = {};
  };

  Answer<void> CheckRequest(const Request& request) const;
  bool Continues(const Request& request) const;
  host::Task<Answer<Response>> Begin(Request request);
  host::Task<Answer<Source>> FindSource(Request request);
  host::Task<Answer<TopicRestoreMarker>> ChooseMarker(TopicRestoreMarker wanted);
  host::Task<Answer<void>> CopyAndCreate(TopicCopy& copy);
  // If another attempt has created the topic, this adds the missing partitions, and checks it.
  host::Task<Answer<void>> Create(const TopicCopy& copy);
  host::Task<Answer<Response>> AwaitProgress();
  void NoteProgress();
  const metadata::Image& image() const;

  const RestoreDependencies with_;
  std::optional<Job> job_;
  TaskScope scope_;
  ControllerCalls controller_{with_, scope_};
};

}  // namespace weir::tier
