// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <memory>
#include <set>
#include <utility>

#include "cli/manifest/cluster_reader.h"
#include "cli/manifest/commands.h"
#include "cli/manifest/execution.h"
#include "cli/manifest/format/parser.h"
#include "cli/manifest/manifest_files.h"
#include "cli/manifest/plan/plan.h"
#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/metadata/internal_topics.h"
#include "common/text/nearest.h"

namespace weir::cli {
namespace manifest {
namespace {

constexpr size_t kDiagnosticsMax = 50;
constexpr size_t kLossesInQuestionMax = 10;

struct ApplyArguments {
  std::vector<std::string> paths;
  std::vector<std::string> prune;
  std::vector<std::string> keep;
  bool check = false;
  bool update_secrets = false;
};

std::string Counted(size_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

void Report(const Diagnostics& diagnostics, bool are_warnings = false) {
  for (size_t i = 0; i < std::min(diagnostics.size(), kDiagnosticsMax); ++i) {
    Complain((are_warnings ? "warning: " : "") + diagnostics[i].ToString());
  }
  if (diagnostics.size() <= kDiagnosticsMax) return;
  Complain("and " + Counted(diagnostics.size() - kDiagnosticsMax,
                            are_warnings ? "more warning" : "more error"));
}

int StopAt(const Diagnostics& mistakes, int code) {
  Report(mistakes);
  return Complain("nothing was changed", code);
}

Query QueryFor(const Objects& wanted, const PlanOptions& options) {
  Query query;
  for (const auto& [id, object] : wanted) {
    query.kinds.insert(id.kind);
    if (HasSettings(id.kind)) query.named.insert(id);
  }
  for (const Selector& scope : options.prune) {
    query.kinds.insert(scope.id.kind);
    // Routes and topics decide which of these are spared.
    if (std::set{Kind::kTopic, Kind::kUser, Kind::kRole, Kind::kAcl}.contains(scope.id.kind))
      query.kinds.insert(Kind::kRoute);
    if (scope.id.kind != Kind::kTopic) query.selected.push_back(scope);
  }
  if (query.kinds.contains(Kind::kRoute)) query.kinds.insert(Kind::kTopic);
  if (query.kinds.contains(Kind::kAcl) || query.kinds.contains(Kind::kRole)) {
    query.kinds.insert({Kind::kAcl, Kind::kRole});
  }
  return query;
}

// What cannot be read cannot be compared.
Diagnostics DenialsIn(const ClusterState& state, const Objects& wanted,
                      const PlanOptions& options) {
  Diagnostics denials;
  std::map<Kind, std::string> kinds = state.denied_kinds;
  for (const auto& [id, object] : wanted) {
    if (const auto kind = kinds.extract(id.kind)) denials.push_back({object.place, kind.mapped()});
    const bool needs_settings =
        !object.entries.empty() || options.prunes_settings || AnyMatches(options.prune, id);
    if (needs_settings && state.denied_settings.contains(id)) {
      denials.push_back({object.place, id.ToString() + ": " + state.denied_settings.at(id)});
    }
  }
  for (const Selector& scope : options.prune) {
    if (const auto kind = kinds.extract(scope.id.kind)) {
      denials.push_back({{}, "--prune " + scope.ToString() + ": " + kind.mapped()});
    }
  }
  return denials;
}

int Confirm(const Common& common, const Changes& changes) {
  std::vector<std::string> losses;
  bool removes = false;
  for (const Change& change : changes) {
    losses.insert(losses.end(), change.losses.begin(), change.losses.end());
    for (const Difference& each : change.differences) removes |= each.after.is_null();
  }
  const std::string question = "Apply " + Counted(changes.size(), "change");
  if (losses.empty()) return removes ? ConfirmedIfAttended(common, question + "?") : kOk;
  if (losses.size() > kLossesInQuestionMax) {
    const size_t more = losses.size() - kLossesInQuestionMax;
    losses.resize(kLossesInQuestionMax);
    losses.push_back("and " + std::to_string(more) + " more that --dry-run shows");
  }
  const std::string loss = Joined(losses, "; ");
  return Confirmed(common, "this " + loss, "This " + loss + ". " + question + "?");
}

void PrintForPrograms(const Common& common, const Plan& plan, const Diagnostics& errors = {}) {
  if (!common.for_programs()) return;
  const auto list_of = [](const Diagnostics& diagnostics) {
    Json list = Json::array();
    for (const Diagnostic& each : diagnostics) list.push_back(each.ToString());
    return list;
  };
  Json result;
  result["cluster_id"] = plan.cluster_id;
  result["changes"] = JsonOfChanges(plan.changes);
  result["warnings"] = list_of(plan.warnings);
  result["errors"] = list_of(errors);
  PrintObject(common, result);
}

void PrintForPeople(const Common& common, const std::string& text) {
  if (!common.for_programs()) std::cout << text << std::flush;
}

std::string SummaryOfDryRun(const Changes& changes) {
  const auto later = std::ranges::count(changes, Status::kPending, &Change::status);
  return "Would apply " + Counted(changes.size(), "change") +
         (later == 0 ? "" : "; the cluster cannot validate " + std::to_string(later) + " yet") +
         ".\n";
}

int ReportFailure(const Common& common, const Changes& changes, const Diagnostics& failures) {
  Listing listing({"status", "change"});
  for (const Change& change : changes) listing.Add({WordFor(change.status), HeadingOf(change)});
  if (!common.for_programs()) Print(common, listing);
  std::cout.flush();
  Report(failures);
  const auto applied = std::ranges::count(changes, Status::kOk, &Change::status);
  return Complain("applied " + std::to_string(applied) + " of " +
                  Counted(changes.size(), "change") +
                  "; remove the cause, and apply again to finish");
}

host::Task<int> ValidateAndExecute(Cluster& cluster, Common common, Plan plan) {
  const Diagnostics refusals = co_await Validate(cluster, plan.changes);
  if (!refusals.empty()) {
    PrintForPrograms(common, plan, refusals);
    co_return StopAt(refusals, kFailed);
  }
  PrintForPeople(common,
                 "Cluster " + plan.cluster_id + " at " + Joined(cluster.bootstrap, ",") + "\n");
  PrintForPeople(common, TextOfChanges(plan.changes, Terminal::Output()));
  const int consent = Confirm(common, plan.changes);
  if (common.dry_run || consent != kOk) {
    if (common.dry_run) PrintForPeople(common, SummaryOfDryRun(plan.changes));
    PrintForPrograms(common, plan);
    co_return consent;
  }
  const Diagnostics failures = co_await Execute(cluster, common, plan.changes);
  PrintForPrograms(common, plan, failures);
  if (!failures.empty()) co_return ReportFailure(common, plan.changes, failures);
  PrintForPeople(common, "Applied " + Counted(plan.changes.size(), "change") + ".\n");
  if (std::ranges::count(plan.changes, Stage::kReplicas, &Change::stage) > 0) {
    PrintForPeople(common, "The replicas change in the background; see weir operation list.\n");
  }
  co_return kOk;
}

// For a plan that is not sent to the cluster.
int ReportDifference(const Common& common, const Plan& plan, Mode mode) {
  PrintForPrograms(common, plan, plan.mistakes);
  if (plan.changes.empty() && plan.mistakes.empty()) {
    PrintForPeople(common, "No changes.\n");
    return kOk;
  }
  if (mode != Mode::kCheck) return StopAt(plan.mistakes, kFailed);
  PrintForPeople(common, TextOfChanges(plan.changes, Terminal::Output()));
  Report(plan.mistakes);
  return Complain("the cluster differs from the files", kUnhealthy);
}

bool SendsSecret(const Change& change) {
  const auto is_secret = [](const Difference& each) { return TextOf(each.after) == kHiddenSecret; };
  return std::ranges::any_of(change.differences, is_secret);
}

host::Task<int> Apply(Cluster& cluster, Common common, const Objects& wanted, PlanOptions options) {
  const auto state = co_await ReadCluster(cluster, QueryFor(wanted, options));
  if (!state) co_return Complain(state.error());
  const Diagnostics denials = DenialsIn(*state, wanted, options);
  if (!denials.empty()) co_return StopAt(denials, kFailed);
  const std::vector<std::string> gaps = GapsIn(*state, options.prune);
  Plan plan = PlanChanges(wanted, *state, options);
  for (const std::string& gap : gaps) plan.warnings.push_back({{}, "for --prune, " + gap});
  Report(plan.warnings, /*are_warnings=*/true);
  if (plan.changes.empty() || !plan.mistakes.empty() || options.mode == Mode::kCheck) {
    co_return ReportDifference(common, plan, options.mode);
  }
  if (!cluster.login.uses_tls() && std::ranges::any_of(plan.changes, SendsSecret)) {
    WarnOfPlaintext("a secret", cluster.bootstrap);
  }
  co_return co_await ValidateAndExecute(cluster, common, std::move(plan));
}

// A file such as /dev/fd/3 can be read only once, and several objects may name it.
std::function<Result<std::string>(const SecretReference&)> SecretCache() {
  auto secrets = std::make_shared<std::map<std::pair<bool, std::string>, Result<std::string>>>();
  return [secrets](const SecretReference& reference) {
    const auto [entry, is_new] = secrets->try_emplace({reference.is_file, reference.name});
    if (is_new) entry->second = ReadSecret(reference);
    return entry->second;
  };
}

// "topic,acl". A quota's name has commas too, so a word with a name is never split.
Result<void> AddPruneScopes(const std::string& word, PlanOptions& options) {
  for (const std::string& each : word.contains(':') ? std::vector{word} : flags::ItemsOf(word)) {
    if (each == "config") {
      options.prunes_settings = true;
      continue;
    }
    const auto scope = ParseSelector(each);
    if (!scope && Nearest(each, {"config"})) return Invalid("--prune: did you mean config?");
    if (!scope) return std::unexpected(scope.error().While("--prune"));
    if (each.ends_with(":*")) {
      return Invalid(
          "--prune " + each +
          " has an empty prefix, as an unset variable leaves it; to select all, write --prune " +
          WordFor(scope->id.kind) + ", and narrow that with --keep");
    }
    options.prune.push_back(*scope);
  }
  return {};
}

// One that can match nothing would protect nothing.
Result<Selector> ParseKept(const std::string& word) {
  auto kept = ParseSelector(word);
  if (!kept) return Invalid("--keep: " + kept.error().message);
  auto& [kind, name] = kept->id;
  const bool may_have_any =
      kind == Kind::kQuota || (kind == Kind::kAcl && (name.contains('=') || word.ends_with("\\*")));
  if ((!may_have_any && name.find_first_of("*,") != std::string::npos) ||
      name.find_first_of("\r\n") != std::string::npos)
    return Invalid("--keep takes one name, or a prefix with * at its end; repeat it for more");
  if (name.empty() || metadata::IsInternalTopic(name) || (kept->is_prefix && kind == Kind::kQuota))
    return kept;
  const auto normal = NormalName(kind, name);
  if (!normal) return Invalid("--keep: " + normal.error().message);
  name = *normal;
  return kept;
}

int RunApply(const Common& common, const ApplyArguments& arguments) {
  PlanOptions options{.mode = common.dry_run ? Mode::kDryRun : Mode::kApply,
                      .updates_secrets = arguments.update_secrets,
                      .read_secret = SecretCache()};
  if (arguments.check) options.mode = Mode::kCheck;
  for (const std::string& word : arguments.prune) {
    const auto added = AddPruneScopes(word, options);
    if (!added) return Complain(added.error().message, kUsage);
  }
  for (const std::string& word : arguments.keep) {
    const auto kept = ParseKept(word);
    if (!kept) return Complain(kept.error().message, kUsage);
    options.keep.push_back(*kept);
  }
  const Manifest files = ReadManifest(arguments.paths, !options.prune.empty());
  if (!files.mistakes.empty()) return StopAt(files.mistakes, kUsage);
  return RunOnCluster(
      common, [&](Cluster& cluster) { return Apply(cluster, common, files.objects, options); });
}

}  // namespace
}  // namespace manifest

int ApplyManifests(const Common& common, const Destination& destination,
                   const std::vector<std::string>& paths) {
  const auto files = manifest::ReadManifest(paths, false);
  if (!files.mistakes.empty()) return manifest::StopAt(files.mistakes, kUsage);
  const manifest::PlanOptions options{.mode = manifest::Mode::kApply,
                                      .read_secret = manifest::SecretCache()};
  return RunOnCluster(common, destination, [&](Cluster& cluster) {
    return manifest::Apply(cluster, common, files.objects, options);
  });
}

void AddApplyCommand(CLI::App& app, Invocation& invocation) {
  auto arguments = std::make_shared<manifest::ApplyArguments>();
  CLI::App* command =
      app.add_subcommand("apply", "Make the cluster's configuration match YAML files");
  command
      ->add_option("-f,--file", arguments->paths,
                   "A file, a directory of *.yaml and *.yml, or - for standard input; may be "
                   "repeated")
      ->required()
      ->check(NotEmpty());
  command
      ->add_option("--prune", arguments->prune,
                   "Delete what the files lack of this KIND, KIND:NAME or 'KIND:PREFIX*'; config "
                   "resets unlisted settings; may be repeated")
      ->allow_extra_args(false)
      ->check(NotEmpty());
  command
      ->add_option("--keep", arguments->keep,
                   "Prune nothing of this KIND:NAME or 'KIND:PREFIX*'; may be repeated")
      ->allow_extra_args(false)
      ->check(NotEmpty());
  AddDryRun(command, invocation, "Show the difference, and have the cluster validate it");
  CLI::Option* check = command->add_flag("--check", arguments->check,
                                         "Only compare, and exit with 3 if there is a difference");
  command
      ->add_flag("--update-secrets", arguments->update_secrets,
                 "Also set the secrets that the files name for existing users and mirrors")
      ->excludes(check);
  AddYes(command, invocation);
  AddAllowUnusualNames(command, invocation);
  AddFormat(command, invocation);
  command->footer(
      "It validates all files before it changes anything, and deletes nothing without --prune.\n"
      "weir export shows the format.\n"
      "Examples:\n"
      "  weir apply -f cluster.yaml --dry-run\n"
      "  weir apply -f manifests/ --prune acl --prune 'topic:orders-*'\n"
      "  weir apply -f manifests/ --check");
  OnNamed(command, invocation,
          [arguments](const Common& common) { return manifest::RunApply(common, *arguments); });
}

}  // namespace weir::cli
