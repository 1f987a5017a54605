// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/epilogue.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/base/concat.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/mirror.h"
#include "common/metadata/route.h"
#include "proto/admin/mirrors.pb.h"
#include "proto/admin/records.pb.h"
#include "proto/admin/restore.pb.h"
#include "tests/cluster/security_admin.h"

namespace weir::combined {
namespace {

namespace v1 = admin::v1;
using Facts = std::set<std::string>;

Facts DefinitionsIn(const metadata::Image& image) {
  Facts facts;
  for (const auto& [name, id] : image.topic_ids) {
    if (metadata::IsInternalTopic(name)) continue;
    facts.insert(Concat("topic ", name, ' ', id.ToString(), " with ", image.PartitionCount(id)));
    const metadata::TopicConfig config = metadata::TopicConfigOf(image, id);
    facts.insert(Concat("topic ", name, config.is_compacted ? " compacted" : "",
                        config.tiering.is_enabled ? " tiered" : ""));
  }
  for (const auto& [name, route] : image.routes) facts.insert("route " + name);
  facts.insert(Concat(image.security.acls.size(), " ACLs"));
  return facts;
}

// The committed records of a topic. Of a compacted one, only the current value of each key.
client::Outcome<Facts> RecordsOf(Site& site, const std::string& topic, bool is_compacted) {
  auto request = Named<v1::SearchRecordsRequest>("topics/" + topic);
  request.set_start(v1::SearchRecordsRequest::START_OLDEST);
  std::map<std::pair<int32_t, std::string>, std::string> latest;
  for (bool is_at_end = false; !is_at_end;) {
    const auto page = site.Call<v1::SearchRecordsResponse>("Records/SearchRecords", request);
    if (!page) return std::unexpected(page.error());
    if (!page->unavailable().empty()) {
      return std::unexpected(client::Failure{.message = page->unavailable(0).message()});
    }
    for (const v1::Record& record : page->records()) {
      const std::pair key(record.partition(),
                          is_compacted ? record.key() : Concat(record.offset()));
      latest[key] =
          Concat(topic, '/', record.partition(), '@', record.offset(), ' ', record.value());
      if (is_compacted && !record.has_value()) latest.erase(key);
    }
    is_at_end = page->reached_end();
    request.set_page_token(page->next_page_token());
  }
  Facts facts;
  for (const auto& [key, fact] : latest) facts.insert(fact);
  return facts;
}

void AddRecords(Deployment& deployment, const std::string& topic, Facts& facts) {
  Site& site = deployment.site();
  const metadata::Topic* found = site.image().TopicNamed(topic);
  if (found == nullptr) return;
  const bool is_compacted = metadata::TopicConfigOf(site.image(), found->id).is_compacted;
  client::Outcome<Facts> records;
  site.Await([&] { return (records = RecordsOf(site, topic, is_compacted)).has_value(); });
  if (deployment.Require(records, topic + " cannot be read")) facts.merge(*records);
}

bool HasOpenTransaction(Site& site, const std::string& topic) {
  const auto offsets = site.Call<v1::ListOffsetsResponse>(
      "Records/ListOffsets", Named<v1::ListOffsetsRequest>("topics/" + topic));
  return !offsets || !offsets->unavailable().empty() ||
         std::ranges::any_of(offsets->partitions(), [](const v1::PartitionOffsets& each) {
           return each.last_stable_offset() < each.high_watermark();
         });
}

std::set<std::string> UploadedTopics(const metadata::Image& image) {
  std::set<std::string> topics;
  for (const auto& [name, id] : image.topic_ids) {
    const auto tiering = metadata::TopicConfigOf(image, id).tiering;
    if (tiering.is_enabled && !tiering.is_copy_disabled) topics.insert(name);
  }
  return topics;
}

// It is the last step of a migration. A mirror that still has read-only topics refuses.
void DeleteFinishedMirrors(Deployment& deployment) {
  Site& site = deployment.site();
  for (const auto mirrors = site.image().mirrors; const auto& [name, mirror] : mirrors) {
    const auto deleted = site.Call<v1::DeleteMirrorResponse>(
        "Mirrors/DeleteMirror", Named<v1::DeleteMirrorRequest>("mirrors/" + name));
    deployment.Tell("  mirror " + name + (deleted ? " is deleted" : " stays"));
  }
}

// A restored route whose source is a mirror's copy, or comes back short, begins at its saved
// position with a new producer. Only one that has saved all of its progress, which it does every
// second, repeats nothing.
void LetRoutesSave(Site& site) {
  const std::set<std::string> uploaded = UploadedTopics(site.image());
  for (const auto& [name, route] : site.image().routes) {
    const metadata::Topic* source = site.image().TopicNamed(route.source);
    if (source == nullptr) continue;
    if (site.image().IsMirrored(source->id) || !uploaded.contains(route.source)) {
      return site.RunFor(std::chrono::seconds(3));
    }
  }
}

bool Restart(Deployment& deployment) {
  Site& site = deployment.site();
  for (const std::string& name : site.servers()) site.cluster().Kill(name);
  for (const std::string& name : site.servers()) site.cluster().Restart(name);
  return deployment.Heal();
}

bool BackUp(Deployment& deployment, const std::set<std::string>& topics) {
  Site& site = deployment.site();
  std::string obstacle;
  site.Await([&] {
    const auto backup =
        site.Call<v1::CreateBackupResponse>("Restores/CreateBackup", v1::CreateBackupRequest());
    obstacle = backup ? "" : backup.error().message;
    for (const std::string& topic :
         backup.value_or(v1::CreateBackupResponse()).incomplete_topics()) {
      if (topics.contains(topic)) obstacle = topic + " stays incomplete";
    }
    return obstacle.empty();
  });
  return deployment.Require(obstacle.empty(), "no last backup: " + obstacle);
}

}  // namespace

void RestartBackUpAndRestore(Deployment& deployment) {
  deployment.Tell("restart, back up and restore");
  deployment.CrashApplications();
  deployment.site().SilenceAppProcess();
  DeleteFinishedMirrors(deployment);
  if (!Restart(deployment)) return;
  LetRoutesSave(deployment.site());
  const std::set<std::string> topics = UploadedTopics(deployment.site().image());
  Facts before = DefinitionsIn(deployment.site().image());
  for (const std::string& topic : topics) {
    Site& site = deployment.site();
    deployment.Require(site.Await([&] { return !HasOpenTransaction(site, topic); }),
                       "a transaction stays open in " + topic);
    AddRecords(deployment, topic, before);
  }
  if (!BackUp(deployment, topics)) return;

  deployment.ReplaceCluster();
  Site& site = deployment.site();
  const auto restored =
      site.Call<v1::RestoreClusterResponse>("Restores/RestoreCluster", v1::RestoreClusterRequest());
  if (!deployment.Require(restored, "the last backup is not restored")) return;
  for (const auto& topic : restored->topics()) deployment.Tell("  " + topic.ShortDebugString());
  deployment.Require(cluster::SecurityAdmin(site.cluster()).AwaitNodes(), "the nodes lag");
  Facts after = DefinitionsIn(site.image());
  for (const std::string& topic : topics) AddRecords(deployment, topic, after);
  for (const std::string& fact : before) {
    deployment.Require(after.contains(fact), "the last restore lacks " + fact);
  }
  for (const std::string& fact : after) {
    deployment.Require(before.contains(fact), "the last restore adds " + fact);
  }
}

}  // namespace weir::combined
