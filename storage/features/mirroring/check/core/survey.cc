// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/check/core/survey.h"

#include <algorithm>
#include <cmath>
#include <string_view>
#include <utility>

#include "common/api/caveats.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/topic_name.h"
#include "common/mirroring/acls.h"
#include "common/records/limits.h"
#include "common/security/identity.h"
#include "storage/features/mirroring/check/core/findings.h"
#include "storage/features/mirroring/core/account.h"
#include "storage/features/mirroring/core/filters.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/source/core/acl_filter.h"

namespace weir::mirror {
namespace {

using enum Severity;

// Sums of what a source says must not overflow.
int64_t Bounded(double number) { return static_cast<int64_t>(std::clamp(number, 0.0, 1e18)); }

std::string Mebibytes(int64_t bytes) { return std::to_string(bytes >> 20) + " MiB"; }

bool IsDenied(const Refusal& refusal) {
  return SourceProblem(refusal).cause == Causes::CAUSE_ACCESS_DENIED;
}

std::string SettingOf(const TopicSurvey& topic, const std::string& name) {
  if (!topic.settings || !topic.settings->contains(name)) return "";
  return topic.settings->at(name).value;
}

bool IsTiered(const TopicSurvey& topic) {
  return SettingOf(topic, "remote.storage.enable") == "true" ||
         SettingOf(topic, "confluent.tier.enable") == "true";
}

bool WritesOldFormat(const TopicSurvey& topic) {
  const std::string version = SettingOf(topic, "message.format.version");
  return version.starts_with("0.") && !version.starts_with("0.11");
}

TopicSample SampleOf(const TopicSurvey& topic) {
  return topic.sample ? topic.sample->value_or(TopicSample()) : TopicSample();
}

class Assessment {
 public:
  Assessment(const admin::v1::MirrorSpec& spec, const metadata::Image& image,
             const SourceSurvey& survey)
      : spec_(spec), image_(image), survey_(survey) {}

  admin::v1::CheckMirrorResponse Run() {
    report_.set_source_cluster_id(survey_.cluster_id);
    report_.set_broker_count(survey_.broker_count);
    report_.set_topic_count(static_cast<int32_t>(survey_.topics.size()));
    AssessFilters();
    for (const auto& [name, topic] : survey_.topics) {
      AssessTopic(name, topic);
      AssessSettings(name, topic);
      AssessSample(name, topic);
    }
    AssessSizes();
    AssessSpace();
    AssessTime();
    AssessTombstones();
    AssessGroups();
    AssessAcls();
    AssessRoles();
    AssessUsers();
    AssessQuotas();
    AssessSchemas();
    findings_.PutInto(report_);
    return report_;
  }

 private:
  void AssessFilters() {
    for (const std::string& name : survey_.internal_topics) {
      findings_.Add({kAdvice, "topics", "these topics are left out", kInternalTopicReason}, name);
    }
    const std::string step =
        "check the names, and that the source's user has DESCRIBE on the topics";
    if (spec_.topics().empty() && survey_.topics.empty()) {
      findings_.Add({kAdvice, "topics", "the source has no topic to copy yet", step});
    }
    for (const std::string& filter : spec_.topics()) {
      const auto matches = [&](const auto& topic) { return Matches(filter, topic.first); };
      if (std::ranges::any_of(survey_.topics, matches)) continue;
      findings_.Add({kAdvice, "topics", "these filters select no topic yet", step}, filter);
    }
  }

  void AssessTopic(const std::string& name, const TopicSurvey& topic) {
    const auto add = [&](Severity severity, const std::string& message, const std::string& step) {
      findings_.Add({severity, "topics", message, step}, name);
    };
    report_.set_partition_count(report_.partition_count() + topic.partition_count);
    if (const metadata::Topic* here = image_.TopicNamed(name)) {
      if (image_.IsMirrored(here->id)) {
        add(kBlocking, "a mirror copies topics of these names already", "exclude them");
      } else {
        add(kBlocking, "these topics exist here, and would not be copied",
            "exclude them, delete them here, or run weir mirror failback after creating the "
            "mirror");
      }
    } else if (!metadata::CollidingTopic(image_, name).empty()) {
      add(kBlocking, "these names differ from that of a topic here only in '.' and '_'",
          "exclude them, or delete the topic here");
    }
    if (topic.offsets_error) {
      api::AddCaveat(report_, "offset_count", api::kPartial,
                     "The source did not tell the offsets of some partitions.");
      add(kBlocking,
          "the source does not tell the offsets of these topics (" +
              std::string(NameOf(topic.offsets_error->code)) + ")",
          "check that each partition has a leader, at an address that this cluster can reach");
    }
    if (!topic.has_epochs) {
      add(kAdvice, "the source has no leader epochs, so it cannot report lost records of",
          "run weir mirror verify before promoting them");
    }
    if (name.ends_with("-repartition") && !spec_.follow_deletions()) {
      add(kAdvice,
          "Kafka Streams deletes the records of these topics itself, so the copies would only grow",
          "use --follow-deletions");
    }
    if (IsTiered(topic)) {
      add(kAdvice,
          "these topics are tiered at the source, and all their records would be copied to local "
          "disks",
          "give this cluster a bucket, and set their local retention as soon as the mirror has "
          "created them");
    }
  }

  void AssessSettings(const std::string& name, const TopicSurvey& topic) {
    const auto add = [&](Severity severity, const std::string& message, const std::string& step) {
      findings_.Add({severity, "settings", message, step}, name);
    };
    if (!topic.settings) {
      const Refusal& error = topic.settings.error();
      return add(
          kBlocking,
          "the settings of these topics cannot be read (" + std::string(NameOf(error.code)) + ")",
          IsDenied(error) ? "grant the source's user DESCRIBE_CONFIGS on them" : "");
    }
    const SettingsPlan plan = PlanSettings(spec_, image_, TopicId(), name, *topic.settings);
    for (const std::string& setting : plan.stricter_here) {
      add(kAdvice, setting + " is excluded, and this cluster's default deletes more of",
          "exclude it only where you mean to, as TOPIC:KEY");
    }
    for (const auto& [setting, reason] : plan.refused) {
      add(kAdvice, setting + " is not copied (" + reason + ") for",
          "accept that with --exclude-setting " + setting);
    }
    for (const std::string& setting : plan.cluster_specific) {
      add(kAdvice, setting + " belongs to one cluster, and is not copied for",
          "set it here if you need it");
    }
    const int64_t batch_max =
        metadata::ParseNumber(SettingOf(topic, "max.message.bytes")).value_or(0);
    if (std::cmp_greater(batch_max, records::kBatchBytesMax)) {
      findings_.Add(
          {kAdvice, "sizes",
           "a batch above 127 MiB would stop the copy, and max.message.bytes allows one in",
           "lower it at the source"},
          name);
    }
  }

  void AssessSample(const std::string& name, const TopicSurvey& topic) {
    const auto add = [&](const CheckFinding& finding) { findings_.Add(finding, name); };
    const CheckFinding old_format{
        kBlocking, "formats", "these topics have messages of format 0 or 1, from before Kafka 0.11",
        "raise their message.format.version, and wait until the old messages have expired"};
    if (WritesOldFormat(topic)) return add(old_format);
    if (!topic.sample) {
      return add({kAdvice, "formats", "there was no time to read a sample of these topics",
                  "check them by themselves"});
    }
    if (*topic.sample || topic.offsets_error) return;
    const Refusal& error = topic.sample->error();
    if (error.code == ErrorCode::kUnsupportedForMessageFormat) return add(old_format);
    if (IsDenied(error)) {
      return add({kBlocking, "topics", "the source's user may not read these topics",
                  "grant it READ on them, or exclude them"});
    }
    if (error.code == ErrorCode::kCorruptMessage) {
      return add({kBlocking, "sizes",
                  "a batch is corrupt or has more than 127 MiB (" + error.message + ") in",
                  "delete the source's records up to that batch, or exclude the topic"});
    }
    add({kBlocking, "topics",
         "these topics cannot be fetched (" + std::string(NameOf(error.code)) + ")",
         "check the source's brokers, and run the check again"});
  }

  // A topic without a sample is taken to have the records of the others.
  double EstimatedBytes(const TopicSurvey& topic, double usual_bytes_per_offset) const {
    const TopicSample sample = SampleOf(topic);
    const double bytes_per_offset =
        sample.offsets > 0 ? static_cast<double>(sample.bytes) / static_cast<double>(sample.offsets)
                           : usual_bytes_per_offset;
    return bytes_per_offset * static_cast<double>(topic.offset_count);
  }

  void AssessSizes() {
    double sampled_bytes = 0;
    double sampled_offsets = 0;
    for (const auto& [name, topic] : survey_.topics) {
      sampled_bytes += static_cast<double>(SampleOf(topic).bytes);
      sampled_offsets += static_cast<double>(SampleOf(topic).offsets);
    }
    double bytes = 0;
    double offsets = 0;
    for (const auto& [name, topic] : survey_.topics) {
      const auto stored = static_cast<double>(topic.stored_bytes.value_or(0));
      const double estimate = EstimatedBytes(topic, sampled_bytes / std::max(sampled_offsets, 1.0));
      const bool is_known = topic.stored_bytes && !IsTiered(topic);
      bytes += is_known ? stored : std::max(stored, estimate);
      offsets += static_cast<double>(topic.offset_count);
      if (topic.stored_bytes || topic.offset_count == 0) continue;
      findings_.Add({kAdvice, "sizes", "the sizes of these topics are estimated from a sample",
                     "for exact ones, grant the source's user DESCRIBE on the cluster"},
                    name);
    }
    report_.set_bytes(Bounded(bytes));
    report_.set_offset_count(Bounded(offsets));
  }

  int32_t ServingNodeCount() const {
    int32_t count = 0;
    for (const auto& [id, node] : image_.nodes) count += node.is_draining() ? 0 : 1;
    return std::max(count, 1);
  }

  void AssessSpace() {
    const int32_t nodes = ServingNodeCount();
    const int32_t usual = std::min(metadata::NewTopicConfigOf(image_).replication_factor, nodes);
    const int32_t factor = spec_.replication_factor() > 0 ? spec_.replication_factor() : usual;
    if (factor > nodes) {
      findings_.Add({kBlocking, "space",
                     "the replication factor " + std::to_string(factor) +
                         " is above this cluster's number of nodes, " + std::to_string(nodes),
                     "lower it, or add nodes"});
    }
    for (const auto& [name, topic] : survey_.topics) {
      if (topic.replication_factor <= factor) continue;
      findings_.Add({kAdvice, "space",
                     "the replication factor would be " + std::to_string(factor) +
                         ", which is lower than at the source, for",
                     "set --replication-factor, which needs as many nodes"},
                    name);
    }
    report_.set_needed_bytes(Bounded(static_cast<double>(report_.bytes()) * factor));
    report_.set_free_bytes(survey_.free_bytes.value_or(0));
    if (!survey_.free_bytes) {
      api::AddCaveat(report_, "free_bytes", api::kUnknown, "The free space could not be read.");
      findings_.Add(
          {kAdvice, "space",
           "this cluster's free space is not known: " + survey_.free_bytes.error().message});
    } else if (report_.needed_bytes() > report_.free_bytes()) {
      findings_.Add({kBlocking, "space",
                     "the copy needs " + Mebibytes(report_.needed_bytes()) + ", and " +
                         Mebibytes(report_.free_bytes()) + " are free",
                     "add disks or nodes, use tiered storage, or copy fewer topics"});
    }
  }

  // The source or the network may be what limits the sample, so more nodes are not counted on.
  void AssessTime() {
    report_.set_sample_bytes_per_second(survey_.sample_bytes_per_second);
    const double throttle = static_cast<double>(spec_.bytes_per_second()) *
                            std::min(ServingNodeCount(), report_.partition_count());
    auto rate = static_cast<double>(survey_.sample_bytes_per_second);
    if (throttle > 0 && (rate == 0 || throttle < rate)) rate = throttle;
    if (rate == 0) {
      if (report_.bytes() == 0) return;
      api::AddCaveat(report_, "expected_seconds", api::kUnknown,
                     "There was too little to read to measure the source's speed.");
      return;
    }
    report_.set_expected_seconds(Bounded(std::ceil(static_cast<double>(report_.bytes()) / rate)));
  }

  // The estimate is rough, and does not count the writes that arrive meanwhile.
  void AssessTombstones() {
    const int64_t needed_seconds = std::max<int64_t>(2 * report_.expected_seconds(), 600);
    for (const auto& [name, topic] : survey_.topics) {
      const auto kept_ms = metadata::ParseNumber(SettingOf(topic, "delete.retention.ms"));
      if (!SettingOf(topic, "cleanup.policy").contains("compact") || !kept_ms ||
          *kept_ms / 1000 >= needed_seconds || spec_.skip_expired() ||
          MatchesAny(spec_.skip_expired_topics(), name)) {
        continue;
      }
      findings_.Add(
          {*kept_ms / 1000 < report_.expected_seconds() ? kBlocking : kAdvice, "settings",
           "the copy stops when it is behind by more than delete.retention.ms, which is short in",
           "raise it at the source to " + std::to_string(needed_seconds) +
               " seconds or more, or accept that deleted keys may stay with --skip-expired-topic"},
          name);
    }
  }

  void AssessGroups() {
    report_.set_group_count(survey_.group_count + survey_.unread_group_count);
    if (survey_.unread_group_count > 0) {
      api::AddCaveat(report_, "group_count", api::kUpperBound,
                     "Some groups were not read, and may have no offsets in these topics.");
    }
    if (!survey_.are_all_groups_listed) {
      api::AddCaveat(report_, "group_count", api::kPartial, "Not all brokers listed their groups.");
    }
    if (survey_.groups_error) {
      findings_.Add({kBlocking, "groups",
                     "the source's groups cannot all be read: " + survey_.groups_error->message,
                     "check its brokers, and that its user has DESCRIBE on the groups"});
    } else if (report_.group_count() == 0 && !spec_.groups().empty()) {
      findings_.Add({kAdvice, "groups", "the filters select no group yet that reads these topics",
                     "check the names, and that the source's user has DESCRIBE on the groups"});
    }
  }

  void AssessAcls() {
    if (spec_.exclude_acls()) return;
    const Answer<SourceAcls>& acls = survey_.acls;
    if (!acls) {
      api::AddCaveat(report_, "acl_count", api::kUnknown, "The source's ACLs could not be read.");
      return findings_.Add({kBlocking, "acls",
                            "the source's ACLs cannot be read: " + acls.error().message,
                            "grant its user DESCRIBE on the cluster, or use --no-acls"});
    }
    report_.set_acl_count(static_cast<int32_t>(acls->copied.size()));
    if (!acls->has_authorizer) {
      findings_.Add({kAdvice, "acls", "the source has no ACLs, and allows everything",
                     "if this cluster enforces ACLs, create some for the clients that move"});
    }
    if (acls->other_count > 0) {
      findings_.Add({kAdvice, "acls",
                     "ACLs on the cluster itself and on other resources are not copied: the source "
                     "has " +
                         std::to_string(acls->other_count),
                     "create those here that you need"});
    }
    for (const std::string& reason : acls->refused) {
      findings_.Add({kAdvice, "acls", "some ACLs are not copied"}, reason);
    }
  }

  void AssessRoles() {
    if (!survey_.acls) return;
    const std::string step = "set the members here with weir role";
    const UncopiedRoles uncopied = UncopiedRolesOf(*survey_.acls, image_);
    for (const std::string& name : uncopied.denying_nobody) {
      findings_.Add(
          {kBlocking, "acls",
           "these roles cannot be copied, so their DENY ACLs would deny nobody here", step},
          name);
    }
    for (const std::string& name : uncopied.others) {
      findings_.Add({kAdvice, "acls", "the members of these roles cannot be copied", step}, name);
    }
    // This is only advice, because the source's super users are unknown and may be the same.
    for (const std::string& principal : DeniedPrincipals(*survey_.acls)) {
      if (principal != security::kEveryUser && !survey_.super_users.contains(principal)) continue;
      findings_.Add({kAdvice, "acls", "a DENY for these does not apply to the super users here",
                     "make sure that --super_users and its roles name nobody whom the source "
                     "denies, except its own super users"},
                    principal);
    }
    if (!survey_.acls->roles) return;
    for (const auto& [name, role] : *survey_.acls->roles) {
      const security::Role* here = image_.security.roles.Find(name);
      AssessLocalRights(name, role, *survey_.acls);
      if (here == nullptr || std::ranges::includes(role.members, here->members)) continue;
      findings_.Add(
          {kAdvice, "acls", "these roles have other members here, who would get the copied rights",
           "rename them if they mean something else; one with ACLs of its own here does not follow "
           "the source"},
          name);
    }
  }

  // A mirror adds no member to a role with rights that the source does not control. Which those are
  // depends on the other mirrors, so every right here counts.
  void AssessLocalRights(const std::string& name, const security::Role& role,
                         const SourceAcls& source) {
    const auto names_role = [&](const security::Acl& acl) { return RoleOf(acl) == name; };
    const bool is_denied = std::ranges::any_of(source.copied, [&](const security::Acl& acl) {
      return acl.permission == security::Permission::kDeny && names_role(acl);
    });
    const Severity severity = is_denied ? kBlocking : kAdvice;
    if (survey_.super_user_roles.contains(name)) {
      const std::string effect =
          is_denied ? "no DENY applies to their members" : "their members are not copied";
      return findings_.Add(
          {severity, "acls", "these roles are in --super_users here, so " + effect,
           "unless their members are to be super users, give --super_users another role"},
          name);
    }
    const security::Role* here = image_.security.roles.Find(name);
    const bool has_members =
        here != nullptr ? std::ranges::includes(here->members, role.members) : role.members.empty();
    const auto is_its_acl = [&](const auto& each) { return names_role(each.first); };
    if (has_members || std::ranges::none_of(image_.security.acls, is_its_acl)) return;
    const std::string message =
        "these roles have ACLs here, so they may not get the source's members";
    findings_.Add(
        {severity, "acls", is_denied ? message + ", whom a DENY names" : message,
         "add the members with weir role if they may have those rights, or move those ACLs, with "
         "each DENY, to another role of the present members"},
        name);
  }

  void AssessUsers() {
    if (!survey_.scram_users) {
      return findings_.Add({kAdvice, "users",
                            "users are not copied, and the source's cannot be listed: " +
                                survey_.scram_users.error().message,
                            "create those here whose clients move"});
    }
    for (const ScramUser& user : *survey_.scram_users) AssessUser(user);
  }

  void AssessUser(const ScramUser& user) {
    constexpr size_t kShownMax = 1000;
    const security::User* here = image_.security.users.Find(user.name);
    if (here == nullptr) {
      return findings_.Add(
          {kAdvice, "users", "passwords cannot be copied, and these SCRAM users are missing here",
           "create them with weir user create"},
          user.name, kShownMax);
    }
    const auto is_here = [here](auto mechanism) { return here->credentials.contains(mechanism); };
    if (std::ranges::all_of(user.mechanisms, is_here)) return;
    findings_.Add(
        {kAdvice, "users", "these users lack a SCRAM mechanism here that they have at the source",
         "add it with weir user set-password, without --keep-previous"},
        user.name, kShownMax);
  }

  void AssessQuotas() {
    if (!survey_.quotas) {
      return findings_.Add({kBlocking, "quotas",
                            "the source's quotas cannot be read: " + survey_.quotas.error().message,
                            "run the check again, or use --no-quotas"});
    }
    for (const auto& [entity, reason] : survey_.quotas->left_out) {
      findings_.Add({kAdvice, "quotas", "quotas are not copied (" + reason + ") for",
                     "set those that you need with weir quota set"},
                    entity.empty() ? "some clients" : entity);
    }
    if (survey_.quotas->copied.empty()) return;
    findings_.Add({kAdvice, "quotas",
                   "quotas are copied, and apply to each node here too: the source has " +
                       std::to_string(survey_.quotas->copied.size()),
                   "if the clusters differ in size, set other values here, or use --no-quotas"});
  }

  void AssessSchemas() {
    if (survey_.registry_error) {
      findings_.Add({kBlocking, "schemas", survey_.registry_error->message,
                     "check the registry's URL, its login and its certificate authority"});
    } else if (survey_.has_schemas_topic && spec_.source().schema_registry_url().empty()) {
      findings_.Add({kAdvice, "schemas",
                     "the source has a schema registry's topic, and no schema would be copied",
                     "give the registry's URL with --source-registry"});
    }
  }

  const admin::v1::MirrorSpec& spec_;
  const metadata::Image& image_;
  const SourceSurvey& survey_;
  CheckFindings findings_;
  admin::v1::CheckMirrorResponse report_;
};

}  // namespace

admin::v1::CheckMirrorResponse Assess(const admin::v1::MirrorSpec& spec,
                                      const metadata::Image& image, const SourceSurvey& survey) {
  return Assessment(spec, image, survey).Run();
}

std::set<std::string> DeniedPrincipals(const SourceAcls& source) {
  std::set<std::string> denied;
  for (const security::Acl& acl : source.copied) {
    if (acl.permission != security::Permission::kDeny) continue;
    const auto name = RoleOf(acl);
    if (!name) {
      denied.insert(acl.principal);
    } else if (source.roles) {
      const auto role = source.roles->find(*name);
      if (role == source.roles->end()) continue;
      denied.insert(role->second.members.begin(), role->second.members.end());
    }
  }
  return denied;
}

}  // namespace weir::mirror
