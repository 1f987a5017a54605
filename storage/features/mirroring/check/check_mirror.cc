// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/check/check_mirror.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/edge/methods.h"
#include "common/host/sleep.h"
#include "common/host/work.h"
#include "common/metadata/internal_topics.h"
#include "common/mirroring/old_spec.h"
#include "common/security/authorizer.h"
#include "proto/admin/admin.pb.h"
#include "storage/features/mirroring/check/core/survey.h"
#include "storage/features/mirroring/check/topic_survey.h"
#include "storage/features/mirroring/schemas/registry_request.h"
#include "storage/features/mirroring/source/acls.h"
#include "storage/features/mirroring/source/groups.h"
#include "storage/features/mirroring/source/quotas.h"
#include "storage/features/mirroring/source/topics.h"
#include "storage/kafka/schema/describe_user_scram_credentials.h"

namespace weir::mirror {
namespace {

using admin::v1::CheckMirrorResponse;
using admin::v1::ListNodesResponse;
using kafka::client::Client;

constexpr Duration kCheckTimeMax = std::chrono::seconds(120);
constexpr int32_t kNodesPerPage = 1000;
// Reading the offsets of more groups could use up the time of a check.
constexpr size_t kReadGroupsMax = 100 * kOffsetsPageGroups;

host::Task<Answer<std::vector<ScramUser>>> ReadScramUsers(Client client) {
  const auto connection = co_await client.Any();
  if (!connection) co_return std::unexpected(connection.error());
  const kafka::DescribeUserScramCredentialsRequest all{.users = std::nullopt};
  const auto response = co_await (*connection)->Call<kafka::DescribeUserScramCredentialsApi>(all);
  if (!response) co_return std::unexpected(response.error());
  if (const ErrorCode code{response->message.error_code}; code != ErrorCode::kNone)
    co_return std::unexpected(SourceRefusal(code, "DescribeUserScramCredentials"));
  std::vector<ScramUser> users;
  for (const auto& result : response->message.results) {
    ScramUser& user = users.emplace_back(std::string(result.user));
    for (const auto& credential : result.credential_infos) {
      user.mechanisms.push_back(static_cast<security::ScramMechanism>(credential.mechanism));
    }
  }
  co_return users;
}

// Whoever may alter the cluster may also list its nodes.
host::Task<Answer<int64_t>> ReadFreeBytes(const storage::ShardCore* core, host::Caller caller) {
  admin::v1::ListNodesRequest request;
  request.set_page_size(kNodesPerPage);
  int64_t bytes = 0;
  std::set<std::string> file_systems;
  do {
    const auto page = co_await host::Await<Answer<ListNodesResponse>>([&](auto done) {
      core->node->ForwardToController(
          caller, admin::v1::Nodes::kListNodes, Join(edge::Encode(request)),
          [done = std::move(done)](const host::CallStatus& status, const Pieces& pieces) mutable {
            if (!status.ok()) return done(std::unexpected(edge::ToRefusal(status)));
            done(coordinator::Peers::Decoded<ListNodesResponse>(Join(pieces)));
          });
    });
    if (!page) co_return std::unexpected(page.error());
    for (const admin::v1::Node& node : page->nodes()) {
      for (const admin::v1::Directory& directory : node.directories()) {
        if (node.duty() != "serving" || directory.state() != "working") continue;
        if (directory.total_bytes() == 0) {
          co_return Refuse(ErrorCode::kBrokerNotAvailable, "a node has not reported it");
        }
        const std::string& shared = directory.file_system();
        if (!shared.empty() && !file_systems.insert(shared).second) continue;
        bytes += std::max<int64_t>(directory.free_bytes() - directory.reserved_bytes(), 0);
      }
    }
    request.set_page_token(page->next_page_token());
  } while (!request.page_token().empty());
  co_return bytes;
}

class SourceCheck {
 public:
  SourceCheck(const MirrorDirectory& mirrors, host::Caller caller, Link link)
      : mirrors_(mirrors), caller_(std::move(caller)), link_(std::move(link)) {}

  AdminCall<CheckMirrorResponse> Run() {
    const Client& client = link_.client;
    const auto described = co_await mirrors_.LogIn(client);
    if (!described) co_return std::unexpected(described.error());
    const SourceCluster source{mirrors_.core().host, client, *described};
    survey_.cluster_id = source.metadata->cluster_id;
    survey_.broker_count = static_cast<int32_t>(source.metadata->brokers.size());
    survey_.has_schemas_topic = source.metadata->topics.contains("_schemas") ||
                                source.metadata->topics.contains(metadata::kSchemasTopic);
    for (const std::string& name : MatchingTopics(link_.spec, *source.metadata)) {
      survey_.topics.try_emplace(name);
    }
    for (const auto& [name, topic] : source.metadata->topics) {
      if (LeavesOutAsInternal(link_.spec, name)) survey_.internal_topics.push_back(name);
    }
    // A broker or a registry that does not respond holds up only one of these.
    std::vector<host::Task<bool>> parts;
    parts.push_back(Beside(SurveyTopics(source, &survey_)));
    parts.push_back(Beside(SurveyGroups(source)));
    parts.push_back(Beside(SurveySecurity(client)));
    parts.push_back(Beside(SurveyRegistry()));
    co_await host::All(std::move(parts));
    survey_.free_bytes = co_await ReadFreeBytes(&mirrors_.core(), caller_);
    auto assess = [spec = link_.spec, image = mirrors_.image(), survey = std::move(survey_)] {
      return Assess(spec, image, survey);
    };
    co_return co_await host::Computed(source.host.work, std::move(assess));
  }

 private:
  // host::All takes only tasks that wait, and that have a value.
  host::Task<bool> Beside(host::Task<void> part) const {
    co_await host::Yield(mirrors_.core().host.strand);
    co_await part;
    co_return true;
  }

  host::Task<void> SurveyGroups(SourceCluster source) {
    GroupListing listing = co_await ListSourceGroups(source.client, source.metadata, link_.spec);
    survey_.unread_group_count = static_cast<int32_t>(listing.groups.size());
    survey_.groups_error = listing.error;
    survey_.are_all_groups_listed = !listing.error;
    if (listing.error || listing.groups.empty()) co_return;
    listing.groups.resize(std::min(listing.groups.size(), kReadGroupsMax));
    for (auto first = listing.groups.begin(); first != listing.groups.end();) {
      const auto last =
          first + std::min<ptrdiff_t>(listing.groups.end() - first, kOffsetsPageGroups);
      const auto offsets = co_await ReadSourceOffsets(
          source.client, std::vector<SourceGroup>(first, last), /*require_stable=*/false);
      for (const auto& [group, read] : offsets) CountGroup(group, read);
      // A source that fails for one page would hold up each of the others too.
      if (std::ranges::none_of(offsets, [](const auto& each) { return each.second.has_value(); }))
        break;
      first = last;
    }
  }

  void CountGroup(const std::string& group, const Answer<SourceOffsets>& offsets) {
    if (offsets) {
      const auto is_copied = [&](const SourceOffset& each) {
        return survey_.topics.contains(each.topic);
      };
      --survey_.unread_group_count;
      if (std::ranges::any_of(*offsets, is_copied)) ++survey_.group_count;
    } else if (offsets.error().code == ErrorCode::kGroupAuthorizationFailed) {
      survey_.groups_error = {offsets.error().code, group + ": " + offsets.error().message};
    }
  }

  host::Task<void> SurveySecurity(Client client) {
    std::set<std::string> topics;
    for (const auto& [name, topic] : survey_.topics) topics.insert(name);
    if (!link_.spec.exclude_acls()) survey_.acls = co_await ReadSourceAcls(link_, topics);
    if (survey_.acls) SurveySuperUsers(*survey_.acls);
    survey_.scram_users = co_await ReadScramUsers(client);
    if (CopiesQuotas(link_.spec)) survey_.quotas = co_await ReadSourceQuotas(link_);
  }

  void SurveySuperUsers(const SourceAcls& source) {
    const security::Authorizer& authorizer = link_.core->access->authorizer();
    const auto is_super = [&](const std::string& role) {
      return authorizer.NamesSuperUser(std::string(security::kRolePrefix) + role);
    };
    for (const std::string& principal : DeniedPrincipals(source)) {
      if (authorizer.NamesSuperUser(principal)) survey_.super_users.insert(principal);
    }
    for (const auto& [name, role] : mirrors_.image().security.roles) {
      if (is_super(name)) survey_.super_users.insert(role.members.begin(), role.members.end());
    }
    if (!source.roles) return;
    for (const auto& [name, role] : *source.roles) {
      if (is_super(name)) survey_.super_user_roles.insert(name);
    }
  }

  host::Task<void> SurveyRegistry() {
    const admin::v1::MirrorSource& source = link_.spec.source();
    if (source.schema_registry_url().empty()) co_return;
    const Answer<void> probed = co_await ProbeRegistry(mirrors_.core().host, source, link_.secrets);
    if (!probed) survey_.registry_error = probed.error();
  }

  const MirrorDirectory& mirrors_;
  const host::Caller caller_;
  const Link link_;
  SourceSurvey survey_;
};

AdminCall<CheckMirrorResponse> CheckSource(const MirrorDirectory* mirrors, host::Caller caller,
                                           Link link) {
  SourceCheck check(*mirrors, std::move(caller), std::move(link));
  co_return co_await check.Run();
}

}  // namespace

AdminCall<CheckMirrorResponse> CheckMirror(MirrorDirectory mirrors, host::Caller caller,
                                           admin::v1::CheckMirrorRequest request) {
  const auto definition = ValidDefinition({request.spec(), request.secrets()});
  if (!definition) co_return std::unexpected(definition.error());
  CO_RETURN_IF_ERROR(co_await mirrors.CatchUp());
  co_return co_await mirrors.WithSource<CheckMirrorResponse>(
      *definition, "", kCheckTimeMax, std::bind_front(CheckSource, &mirrors, std::move(caller)));
}

}  // namespace weir::mirror
