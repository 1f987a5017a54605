// SPDX-License-Identifier: Apache-2.0
#include "cli/mirroring/mirror_output.h"

#include <chrono>
#include <iostream>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/mirroring/source/source_settings.h"
#include "cli/words/moment.h"
#include "cli/words/quantity.h"
#include "common/mirroring/old_spec.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

Json TextOrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }
Json NumberOrNull(int64_t number) { return number < 0 ? Json() : Json(number); }

// In tenths.
Json SecondsOf(int64_t ms) { return ms < 0 ? Json() : Json(static_cast<double>(ms / 100) / 10); }

Json SizeFor(const Common& common, int64_t bytes) {
  return common.for_programs() ? Json(bytes) : Json(FormatBytes(bytes));
}

// STATE_RUNNING as RUNNING.
std::string WithoutEnumPrefix(const std::string& name) { return name.substr(name.find('_') + 1); }

template <class Message>
std::string StateNameOf(const Message& message) {
  return WithoutEnumPrefix(Message::State_Name(message.state()));
}

// A sum that lacks partitions would pass for a small lag.
template <class Message>
Json KnownLagOf(const Message& message) {
  return FigureOf(message, "lag",
                  message.unknown_partition_count() > 0 ? Json() : Json(message.lag()));
}

std::string NameOf(const admin::Mirror& mirror) {
  return mirror.name().substr(mirror.name().find('/') + 1);
}

// People see only the members that have a value, and then each listing that has rows.
void PrintReport(const Common& common, const Json& sheet,
                 const std::vector<std::pair<const char*, Listing>>& listings = {}) {
  if (common.for_programs()) {
    Json whole = sheet;
    for (const auto& [name, listing] : listings) whole[name] = listing.ToJson();
    return PrintObject(common, whole);
  }
  Json shown = Json::object();
  for (const auto& each : sheet.items()) {
    if (!each.value().empty() || each.key() == "lag") shown[each.key()] = each.value();
  }
  PrintObject(common, shown);
  for (const auto& [name, listing] : listings) {
    if (listing.size() == 0) continue;
    std::cout << '\n';
    Print(common, listing);
  }
}

// Sentences are too long for a table.
void PrintAdvice(const std::string& title, const std::string& message, const std::string& step) {
  Json lines = {{title, message}};
  if (!step.empty()) lines["next_step"] = step;
  std::cout << '\n';
  PrintSheet(std::cout, lines, Terminal::Output());
}

std::string CauseOf(const admin::MirrorProblem& problem) {
  return WithoutEnumPrefix(admin::MirrorProblem::Cause_Name(problem.cause()));
}

Listing ProblemListing(const admin::Mirror& mirror) {
  Listing listing(
      {"cause", "topic", "partition", "age_seconds", "needs_action", "message", "next_step"});
  for (const admin::MirrorProblem& each : mirror.problems()) {
    listing.Add({CauseOf(each), TextOrNull(each.topic()), NumberOrNull(each.partition()),
                 SecondsOf(each.age_ms()), each.needs_action(), each.message(),
                 TextOrNull(each.next_step())});
  }
  return listing;
}

void PrintProblem(const admin::MirrorProblem& problem) {
  std::string place = problem.topic().empty() ? "" : " in " + problem.topic();
  if (!place.empty() && problem.partition() >= 0)
    place += "/" + std::to_string(problem.partition());
  const std::string age = " for " + std::to_string(problem.age_ms() / 1000) + " s: ";
  PrintAdvice("problem", CauseOf(problem) + place + age + problem.message(), problem.next_step());
}

Listing PartitionListing(const admin::GetMirrorResponse& response) {
  Listing listing({"partition", "high_watermark", "source_high_watermark", "lag", "lag_seconds",
                   "skipped_offsets", "open_transactions", "copied_end_offset", "problem",
                   "message"});
  listing.OnlyIfWide({"skipped_offsets", "open_transactions", "message"});
  for (const admin::MirrorPartition& each : response.partitions()) {
    listing.Add({each.partition(), NumberOrNull(each.high_watermark()),
                 NumberOrNull(each.source_high_watermark()),
                 FigureOf(each, "lag", NumberOrNull(each.lag())), SecondsOf(each.lag_ms()),
                 each.skipped_offsets(), each.open_transactions(),
                 NumberOrNull(each.copied_end_offset()),
                 each.has_problem() ? Json(CauseOf(each.problem())) : Json(),
                 TextOrNull(each.problem().message())});
  }
  return listing;
}

Json SourceSheet(const admin::Mirror& mirror) {
  const admin::MirrorSource& source = mirror.spec().source();
  return {{"source", ListOf(source.bootstrap_servers())},
          {"source_cluster_id", mirror.source_cluster_id()},
          {"tls", source.tls()},
          {"client_certificate", !source.certificate_pem().empty()},
          {"mechanism", TextOrNull(SaslNameOf(source.mechanism()))},
          {"user", TextOrNull(source.user())},
          {"token_url", TextOrNull(source.token_url())},
          {"token_scope", TextOrNull(source.token_scope())},
          {"sasl_extensions", TextOrNull(source.sasl_extensions())},
          {"schema_registry", TextOrNull(source.schema_registry_url())},
          {"schema_registry_user", TextOrNull(source.schema_registry_user())}};
}

Json OptionSheet(const Common& common, const admin::MirrorSpec& spec) {
  const int64_t throttle = spec.bytes_per_second();
  return {
      {"topic_filters", ListOf(spec.topics())},
      {"excluded_topics", ListOf(spec.excluded_topics())},
      {"group_filters", ListOf(spec.groups())},
      {"excluded_groups", ListOf(spec.excluded_groups())},
      {"excluded_settings", ListOf(spec.excluded_settings())},
      {"copies_acls", !spec.exclude_acls()},
      {"copies_roles", !spec.exclude_acls() && !spec.predates_roles_and_quotas()},
      {"copies_quotas", mirror::CopiesQuotas(spec)},
      {"follows_deletions", spec.follow_deletions()},
      {"skips_expired", spec.skip_expired()},
      {"skips_expired_topics", ListOf(spec.skip_expired_topics())},
      {"throttle", throttle == 0 ? Json() : SizeFor(common, throttle)},
      {"replication_factor",
       spec.replication_factor() == 0 ? Json() : Json(spec.replication_factor())},
      {"sync_interval_ms", spec.sync_interval_ms() == 0 ? Json() : Json(spec.sync_interval_ms())}};
}

Json SyncSheet(const admin::Mirror& mirror) {
  const admin::MirrorSync& sync = mirror.sync();
  const auto age = [&](int64_t ms) { return mirror.has_sync() ? SecondsOf(ms) : Json(); };
  const auto count = [&](int32_t number, int64_t ms) {
    return age(ms).is_null() ? Json() : Json(number);
  };
  return {{"topics_age_seconds", age(sync.topics_age_ms())},
          {"groups", count(sync.group_count(), sync.groups_age_ms())},
          {"groups_age_seconds", age(sync.groups_age_ms())},
          {"groups_active_here", ListOf(sync.active_groups())},
          {"acls", count(sync.acl_count(), sync.acls_age_ms())},
          {"acls_age_seconds", age(sync.acls_age_ms())},
          {"quotas", count(sync.quota_count(), sync.quotas_age_ms())},
          {"quotas_age_seconds", age(sync.quotas_age_ms())},
          {"schemas", count(sync.schema_count(), sync.schemas_age_ms())},
          {"schemas_age_seconds", age(sync.schemas_age_ms())}};
}

Json JsonOfAccount(const admin::MirrorAccount& account) {
  Listing items({"kind", "name", "is_missing", "reason"});
  for (const auto& each : account.items())
    items.Add({each.kind(), TextOrNull(each.name()), each.is_missing(), each.reason()});
  return {{"missing_count", account.missing_count()},
          {"left_out_count", account.left_out_count()},
          {"items", items.ToJson()}};
}

std::string TextOfAccount(const admin::MirrorAccount& account, const std::string& prefix) {
  std::string text;
  for (const auto& each : account.items()) {
    text += prefix + (each.is_missing() ? "missing: " : "left out: ") + each.kind() +
            (each.name().empty() ? "s" : " " + each.name()) + ": " + each.reason() + '\n';
  }
  const int64_t more = account.missing_count() + account.left_out_count() - account.items_size();
  return more > 0
             ? text + prefix + "and " + std::to_string(more) + " more; narrow it with --topic\n"
             : text;
}

void PrintWithAccount(const Common& common, Json sheet,
                      const std::vector<std::pair<const char*, Listing>>& listings,
                      const admin::MirrorAccount& account) {
  if (common.for_programs()) sheet["account"] = JsonOfAccount(account);
  PrintReport(common, sheet, listings);
  if (!common.for_programs() && !account.items().empty())
    std::cout << '\n' << TextOfAccount(account, "");
}

}  // namespace

std::string CountOf(int64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

void PrintMirrors(const Common& common, const admin::ListMirrorsResponse& response) {
  Listing listing({"mirror", "state", "topics", "promoted", "lag", "lag_seconds", "problems",
                   "source", "source_cluster_id"});
  listing.OnlyIfWide({"source_cluster_id"});
  for (const admin::Mirror& each : response.mirrors()) {
    listing.Add({NameOf(each), StateNameOf(each), each.topic_count(), each.promoted_topic_count(),
                 KnownLagOf(each), SecondsOf(each.lag_ms()), each.problems_size(),
                 ListOf(each.spec().source().bootstrap_servers()), each.source_cluster_id()});
  }
  Print(common, listing);
}

void PrintMirror(const Common& common, const admin::GetMirrorResponse& response) {
  const admin::Mirror& mirror = response.mirror();
  Json sheet = {{"mirror", NameOf(mirror)},
                {"state", StateNameOf(mirror)},
                {"lag", KnownLagOf(mirror)},
                {"lag_seconds", SecondsOf(mirror.lag_ms())},
                {"created", FormatMoment({mirror.create_time_ms()})}};
  sheet.update(SourceSheet(mirror));
  sheet.update(OptionSheet(common, mirror.spec()));
  sheet.update(SyncSheet(mirror));
  if (common.for_programs()) sheet["problems"] = ProblemListing(mirror).ToJson();
  PrintReport(
      common, sheet,
      {{"topics", ProgressListing(response.topics())}, {"partitions", PartitionListing(response)}});
  if (common.for_programs()) return;
  for (const admin::MirrorProblem& problem : mirror.problems()) PrintProblem(problem);
}

void PrintMirrorCheck(const Common& common, const admin::CheckMirrorResponse& response) {
  Listing findings({"is_blocking", "subject", "message", "next_step"});
  bool is_blocked = false;
  for (const auto& each : response.findings()) {
    findings.Add(
        {each.is_blocking(), each.subject(), each.message(), TextOrNull(each.next_step())});
    is_blocked |= each.is_blocking();
  }
  const int64_t rate = response.sample_bytes_per_second();
  Json sheet = {
      {"status", is_blocked ? "FAILED" : "OK"},
      {"source_cluster_id", response.source_cluster_id()},
      {"brokers", response.broker_count()},
      {"topics", response.topic_count()},
      {"partitions", response.partition_count()},
      {"offsets", FigureOf(response, "offset_count", response.offset_count())},
      {"groups", FigureOf(response, "group_count", response.group_count())},
      {"acls", FigureOf(response, "acl_count", response.acl_count())},
      {"size", SizeFor(common, response.bytes())},
      {"space_needed", SizeFor(common, response.needed_bytes())},
      {"space_free", FigureOf(response, "free_bytes", SizeFor(common, response.free_bytes()))},
      {"read_per_second", rate == 0 ? Json() : SizeFor(common, rate)},
      {"expected_seconds", FigureOf(response, "expected_seconds", response.expected_seconds())}};
  if (common.for_programs()) return PrintReport(common, sheet, {{"findings", findings}});
  PrintReport(common, sheet);
  for (const auto& each : response.findings()) {
    PrintAdvice(each.is_blocking() ? "blocking" : "note", each.message(), each.next_step());
  }
}

void PrintVerification(const Common& common, const admin::VerifyMirrorResponse& response) {
  Listing differences({"topic", "partition", "offset", "difference"});
  for (const auto& each : response.differences()) {
    differences.Add({each.topic(), each.partition(), each.offset(), each.message()});
  }
  const Json sheet = {{"status", IsVerified(response) ? "OK" : "FAILED"},
                      {"partitions", response.partition_count()},
                      {"equal_batches", response.batch_count()},
                      {"equal_bytes", SizeFor(common, response.bytes())},
                      {"uncompared_offsets", response.uncompared_offsets()}};
  PrintWithAccount(common, sheet, {{"differences", differences}}, response.account());
}

void WarnOfAccount(const admin::MirrorAccount& account) {
  std::cout.flush();
  std::cerr << TextOfAccount(account, "weir: ");
}

Listing ProgressListing(const MirrorTopics& topics) {
  Listing listing({"topic", "state", "partitions", "lag", "lag_seconds", "stuck_partitions",
                   "skipped_offsets", "open_transactions", "waiting_for"});
  std::vector<std::string> wide = {"stuck_partitions", "skipped_offsets", "waiting_for"};
  for (const admin::MirrorTopic& each : topics) {
    listing.Add({each.topic(), StateNameOf(each), each.partition_count(), KnownLagOf(each),
                 each.never_caught_up() ? Json() : Json(SecondsOf(each.lag_ms())),
                 each.stuck_partition_count(), each.skipped_offsets(), each.open_transactions(),
                 TextOrNull(each.waiting_for())});
    if (each.stuck_partition_count() > 0) std::erase(wide, "stuck_partitions");
    if (each.skipped_offsets() > 0) std::erase(wide, "skipped_offsets");
    if (!each.waiting_for().empty()) std::erase(wide, "waiting_for");
  }
  listing.OnlyIfWide(std::move(wide));
  return listing;
}

Listing PromotionListing(const MirrorTopics& topics) {
  Listing listing({"topic", "state", "partitions", "lost_offsets", "lost_seconds",
                   "aborted_transactions", "skipped_offsets"});
  for (const admin::MirrorTopic& each : topics) {
    const bool is_complete = each.state() == admin::MirrorTopic::STATE_PROMOTED;
    const Json seconds =
        each.never_caught_up() ? Json() : Json(SecondsOf(is_complete ? 0 : each.lag_ms()));
    listing.Add({each.topic(), StateNameOf(each), each.partition_count(), KnownLagOf(each), seconds,
                 each.open_transactions(), each.skipped_offsets()});
  }
  return listing;
}

void PrintFailback(const Common& common, const std::string& mirror, const std::string& status,
                   const admin::FailBackMirrorResponse& response) {
  Listing removals({"topic", "partition", "first_offset", "last_offset", "is_copied_again"});
  for (const auto& each : response.removals()) {
    removals.Add({each.topic(), each.partition(), each.start_offset(), each.end_offset() - 1,
                  each.is_copied_again()});
  }
  const Json sheet = {{"mirror", mirror},
                      {"status", status},
                      {"topics", ListOf(response.topics())},
                      {"removed_offsets", response.removed_offsets()},
                      {"rewound_groups", ListOf(response.rewound_groups())}};
  PrintWithAccount(common, sheet, {{"removals", removals}}, response.account());
}

}  // namespace weir::cli
