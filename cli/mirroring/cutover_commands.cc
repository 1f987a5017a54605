// SPDX-License-Identifier: Apache-2.0
#include <fnmatch.h>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/mirroring/commands.h"
#include "cli/mirroring/mirror_call.h"
#include "cli/mirroring/mirror_output.h"
#include "cli/output/progress_bar.h"
#include "cli/security/security_change.h"
#include "cli/words/quantity.h"
#include "common/host/sleep.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

// Producers are stopped during a cutover, so the first looks follow each other closely.
constexpr Duration kFirstPollInterval = std::chrono::milliseconds(50);
constexpr Duration kLastPollInterval = std::chrono::milliseconds(500);
constexpr Duration kDefaultWait = std::chrono::minutes(5);

struct CutoverOptions {
  std::string name;
  std::vector<std::string> topics;
  std::string wait;
  bool cancel = false;

  template <class Request>
  Request ForTopics() const {
    auto request = MirrorRequest<Request>(name);
    request.mutable_topics()->Assign(topics.begin(), topics.end());
    return request;
  }

  // The same command line with another verb.
  std::string Command(const std::string& verb) const {
    std::string command = "weir mirror " + verb + " " + name;
    for (const std::string& filter : topics) command += " --topic '" + filter + "'";
    return command;
  }
};

// A promotion or a failover that the cluster has accepted.
struct Cutover {
  CutoverOptions options;
  MirrorTopics topics;
  int64_t metadata_index = 0;
  Duration wait = {};
  bool is_failover = false;
};

Result<Duration> WaitOf(const Common& common, const CutoverOptions& options) {
  if (!options.wait.empty()) return ParseWait(options.wait);
  return common.is_timeout_given ? std::chrono::seconds(common.timeout_seconds) : kDefaultWait;
}

bool IsWritable(const admin::MirrorTopic& topic) {
  return topic.state() == admin::MirrorTopic::STATE_PROMOTED ||
         topic.state() == admin::MirrorTopic::STATE_FAILED_OVER;
}

bool IsPromoting(const admin::MirrorTopic& topic) {
  return topic.state() == admin::MirrorTopic::STATE_PROMOTING;
}

// With `takes_new`, also those that a promotion has created since.
MirrorTopics OnlyThoseOf(const MirrorTopics& all, const MirrorTopics& wanted, bool takes_new) {
  std::set<std::string> names;
  for (const admin::MirrorTopic& topic : wanted) names.insert(topic.topic());
  MirrorTopics found;
  for (const admin::MirrorTopic& topic : all) {
    if (names.contains(topic.topic()) || (takes_new && IsPromoting(topic))) *found.Add() = topic;
  }
  return found;
}

void ShowPromotion(ProgressBar& bar, Instant now, const MirrorTopics& topics) {
  const int64_t done = std::ranges::count_if(topics, IsWritable);
  std::string detail = std::to_string(done) + " of " + CountOf(topics.size(), "topic");
  const auto waiting = std::ranges::find_if(
      topics, [](const admin::MirrorTopic& topic) { return !topic.waiting_for().empty(); });
  if (waiting != topics.end()) {
    detail += "; " + waiting->topic() + ": " + waiting->waiting_for();
  }
  bar.Show(now, done, topics.size(), detail);
}

// The cutover's topics once none is being promoted any more, or when the wait is over.
host::Task<client::Outcome<admin::GetMirrorResponse>> FollowCutover(Cluster& cluster,
                                                                    Cutover cutover) {
  const Instant start = cluster.host.clock.Now();
  const auto request = MirrorRequest<admin::GetMirrorRequest>(cutover.options.name);
  ProgressBar bar(cutover.is_failover ? "Failing over" : "Promoting");
  while (true) {
    auto seen = co_await Ask<admin::GetMirrorResponse>(cluster, "Mirrors/GetMirror", request);
    if (!seen) co_return seen;
    *seen->mutable_topics() =
        OnlyThoseOf(seen->topics(), cutover.topics, cutover.options.topics.empty());
    if (seen->topics_size() > cutover.topics.size()) cutover.topics = seen->topics();
    const Instant now = cluster.host.clock.Now();
    const bool is_settled = seen->metadata_index() >= cutover.metadata_index &&
                            std::ranges::none_of(seen->topics(), IsPromoting);
    if (is_settled || now - start >= cutover.wait) co_return seen;
    if (now - start >= std::chrono::seconds(1)) ShowPromotion(bar, now, seen->topics());
    const Duration pause = (now - start) / 20;
    co_await host::Sleep(cluster.host, std::clamp(pause, kFirstPollInterval, kLastPollInterval));
  }
}

std::string HowItGoesOn(const Cutover& cutover) {
  const CutoverOptions& options = cutover.options;
  const std::string watch = "\nWatch it:  weir mirror describe " + options.name + " --watch";
  if (cutover.is_failover) return "the failover goes on in the cluster" + watch;
  return "the promotion goes on in the cluster" + watch +
         "\nCancel it: " + options.Command("promote") + " --cancel";
}

// Nothing if it has failed, which it has said.
host::Task<std::optional<admin::MirrorAccount>> ShowAccount(Cluster& cluster,
                                                            CutoverOptions options) {
  std::cout.flush();
  const auto read = co_await AskWithSource<admin::AccountForMirrorResponse>(
      cluster, "Mirrors/AccountForMirror", options.ForTopics<admin::AccountForMirrorRequest>());
  if (!read) {
    ComplainOfMirror(read.error());
    co_return std::nullopt;
  }
  WarnOfAccount(read->account());
  co_return read->account();
}

host::Task<int> CheckPromotion(Cluster& cluster, CutoverOptions options) {
  const auto account = co_await ShowAccount(cluster, options);
  if (account && account->missing_count() == 0) co_return kOk;
  co_return Complain(std::string("the topics are writable, but ") +
                     (account ? "something of the source is missing"
                              : "they could not be compared with the source afterwards") +
                     "; check again with " + options.Command("verify"));
}

void ShowLastAccount(const admin::MirrorAccount& account) {
  WarnOfAccount(account);
  std::cerr << "weir: this cluster's retention applies in full from the failover on, and can "
               "delete copied records at once if the source has raised its own unseen\n";
  if (account.age_ms() < 0) {
    std::cerr << "weir: it is not known when the source's topics, groups, ACLs and schemas were "
                 "last read, so any may stay behind\n";
    return;
  }
  std::cerr << "weir: what the mirror copies besides records is as of "
            << account.age_ms() / 1000 + 1
            << " s ago; newer topics and partitions stay behind with their records\n";
}

host::Task<int> AwaitWritable(Cluster& cluster, Common common, Cutover cutover) {
  if (cutover.topics.empty()) std::cerr << "weir: none of these topics was read-only\n";
  const auto seen = co_await FollowCutover(cluster, cutover);
  if (!seen) {
    ComplainOfMirror(seen.error());
    co_return Complain(HowItGoesOn(cutover));
  }
  const MirrorTopics& topics = seen->topics();
  const int64_t left =
      std::max(cutover.topics.size(), topics.size()) - std::ranges::count_if(topics, IsWritable);
  if (left == 0) {
    // A node that has not heard of the promotion would still reject a producer.
    co_await AwaitNodes(cluster, seen->metadata_index());
    Print(common, PromotionListing(topics));
    if (cutover.is_failover) co_return kOk;
    co_return co_await CheckPromotion(cluster, cutover.options);
  }
  Print(common, ProgressListing(topics));
  std::cout.flush();
  if (seen->metadata_index() >= cutover.metadata_index &&
      std::ranges::none_of(topics, IsPromoting)) {
    co_return Complain("the promotion of " + CountOf(left, "topic") +
                       " was cancelled, or they were deleted");
  }
  const int code = cutover.wait == Duration(0) ? kOk : kFailed;
  co_return Complain(CountOf(left, "topic") + " not writable yet; " + HowItGoesOn(cutover), code);
}

int PrintCancelled(const Common& common, const MirrorTopics& topics) {
  if (topics.empty()) std::cerr << "weir: none of these topics waits for its promotion\n";
  Listing listing({"topic", "status"});
  for (const admin::MirrorTopic& topic : topics) {
    listing.Add({topic.topic(), common.dry_run ? "POSSIBLE" : "CANCELLED"});
  }
  Print(common, listing);
  return kOk;
}

host::Task<int> Promote(Cluster& cluster, Common common, CutoverOptions options) {
  const auto wait = WaitOf(common, options);
  if (!wait) co_return Complain("--wait: " + wait.error().message, kUsage);
  auto request = options.ForTopics<admin::PromoteMirrorRequest>();
  request.set_cancel(options.cancel);
  if (!options.cancel && !common.yes && !common.dry_run) {
    // Nobody is asked about a promotion that the cluster would refuse.
    request.set_validate_only(true);
    const auto possible =
        co_await Ask<admin::PromoteMirrorResponse>(cluster, "Mirrors/PromoteMirror", request);
    if (!possible) co_return ComplainOfMirror(possible.error());
    const std::string which = options.topics.empty() ? "all topics" : "these topics";
    const int consent = ConfirmedIfAttended(
        common, "Stop copying " + which + " of " + options.name + ", and make them writable?");
    if (consent != kOk) co_return consent;
  }
  request.set_validate_only(common.dry_run);
  const auto begun = co_await AskToChange<admin::PromoteMirrorResponse>(
      cluster, "Mirrors/PromoteMirror", std::move(request));
  if (!begun) co_return ComplainOfMirror(begun.error());
  if (options.cancel) co_return PrintCancelled(common, begun->topics());
  if (common.dry_run) {
    Print(common, ProgressListing(begun->topics()));
    const auto account = co_await ShowAccount(cluster, options);
    co_return account && account->missing_count() == 0 ? kOk : kFailed;
  }
  co_return co_await AwaitWritable(cluster, common,
                                   {options, begun->topics(), begun->metadata_index(), *wait});
}

host::Task<int> FailOver(Cluster& cluster, Common common, CutoverOptions options) {
  const auto wait = WaitOf(common, options);
  if (!wait) co_return Complain("--wait: " + wait.error().message, kUsage);
  const auto show = [&](const admin::FailOverMirrorResponse& preview) {
    if (preview.has_account()) ShowLastAccount(preview.account());
    const bool is_read = !common.yes && !common.for_programs() && !preview.topics().empty();
    if (common.dry_run || is_read) Print(common, ProgressListing(preview.topics()));
  };
  const auto [declined, begun] = co_await AskWithConsent<admin::FailOverMirrorResponse>(
      cluster, common, "Mirrors/FailOverMirror", options.ForTopics<admin::FailOverMirrorRequest>(),
      {"Fail over " + options.name + "?", Asks::kIfAnyLoss}, show);
  if (declined) co_return *declined;
  if (!begun) co_return ComplainOfMirror(begun.error());
  if (common.dry_run) {
    show(*begun);
    co_return kOk;
  }
  co_return co_await AwaitWritable(
      cluster, common,
      {options, begun->topics(), begun->metadata_index(), *wait, /*is_failover=*/true});
}

// A failback only begins the copy, so what is missing afterwards does not fail it.
host::Task<int> AccountForFailback(Cluster& cluster, CutoverOptions options) {
  const auto account = co_await ShowAccount(cluster, options);
  if (account && account->missing_count() == 0) co_return kOk;
  co_return Complain(
      "the copy is not known to be complete yet; check it with " + options.Command("verify"), kOk);
}

host::Task<int> FailBack(Cluster& cluster, Common common, CutoverOptions options) {
  auto request = options.ForTopics<admin::FailBackMirrorRequest>();
  request.set_validate_only(true);
  const auto preview = co_await AskWithSource<admin::FailBackMirrorResponse>(
      cluster, "Mirrors/FailBackMirror", request);
  if (!preview) co_return ComplainOfMirror(preview.error());
  if (preview->topics().empty()) {
    std::cerr << "weir: there is nothing to fail back: the topics that both clusters have "
                 "follow the source already, or are left out\n";
  }
  if (preview->topics().empty() && (common.dry_run || !common.yes)) {
    std::cerr << "weir: with --yes, the ACLs that both clusters have would follow the source too\n";
    PrintFailback(common, options.name, StatusOf(common), *preview);
    co_return co_await AccountForFailback(cluster, options);
  }
  if (common.dry_run || (!common.yes && !common.for_programs())) {
    PrintFailback(common, options.name, "POSSIBLE", *preview);
    std::cout.flush();
  }
  const Question question{"Make " + CountOf(preview->topics_size(), "topic") + " read-only?",
                          Asks::kAlways};
  const int consent = AskForConsent(common, {&preview->effect(), 1}, question);
  if (consent != kOk || common.dry_run) co_return consent;
  request.set_consent_token(preview->effect().consent_token());
  request.set_validate_only(false);
  request.set_max_removed_offsets(preview->removed_offsets());
  const auto done = co_await AskWithSource<admin::FailBackMirrorResponse>(
      cluster, "Mirrors/FailBackMirror", std::move(request));
  if (!done) co_return ComplainOfMirror(done.error());
  PrintFailback(common, options.name, "OK", *done);
  co_return co_await AccountForFailback(cluster, options);
}

// For the progress bar only, so it is 0 if the mirror cannot be read.
host::Task<int64_t> PartitionsToVerify(Cluster& cluster, CutoverOptions options) {
  const auto mirror = co_await Ask<admin::GetMirrorResponse>(
      cluster, "Mirrors/GetMirror", MirrorRequest<admin::GetMirrorRequest>(options.name));
  if (!mirror) co_return 0;
  int64_t count = 0;
  for (const admin::MirrorTopic& topic : mirror->topics()) {
    const auto matches = [&](const std::string& filter) {
      return fnmatch(filter.c_str(), topic.topic().c_str(), 0) == 0;
    };
    if (options.topics.empty() || std::ranges::any_of(options.topics, matches)) {
      count += topic.partition_count();
    }
  }
  co_return count;
}

void AddPage(const admin::VerifyMirrorResponse& page, admin::VerifyMirrorResponse& sum) {
  sum.set_partition_count(sum.partition_count() + page.partition_count());
  sum.set_batch_count(sum.batch_count() + page.batch_count());
  sum.set_bytes(sum.bytes() + page.bytes());
  sum.set_uncompared_offsets(sum.uncompared_offsets() + page.uncompared_offsets());
  sum.mutable_differences()->MergeFrom(page.differences());
  sum.mutable_account()->MergeFrom(page.account());
}

host::Task<int> VerifyMirror(Cluster& cluster, Common common, CutoverOptions options) {
  auto request = options.ForTopics<admin::VerifyMirrorRequest>();
  const int64_t total = co_await PartitionsToVerify(cluster, options);
  admin::VerifyMirrorResponse sum;
  ProgressBar bar("Comparing");
  while (true) {
    const auto page = co_await AskWithSource<admin::VerifyMirrorResponse>(
        cluster, "Mirrors/VerifyMirror", request);
    if (!page || page->next_page_token().empty()) bar.End();
    if (!page) co_return ComplainOfMirror(page.error());
    AddPage(*page, sum);
    if (page->next_page_token().empty()) break;
    request.set_page_token(page->next_page_token());
    bar.Show(cluster.host.clock.Now(), sum.partition_count(), total,
             CountOf(sum.partition_count(), "partition") + ", " + FormatBytes(sum.bytes()));
  }
  PrintVerification(common, sum);
  co_return IsVerified(sum) ? kOk : kFailed;
}

constexpr char kVerifyFooter[] =
    "It reads every batch on both sides, and exits with 1 if one differs, or if a topic, record,\n"
    "group offset, ACL or schema of the source is missing.\n"
    "Examples:\n"
    "  weir mirror verify main\n"
    "  weir mirror verify main --topic orders";
constexpr char kPromoteFooter[] =
    "Stop the producers first. A topic becomes writable when it has all of the source's records,\n"
    "group offsets and schemas, and no transaction is open. That goes on if this command ends.\n"
    "It then names what is left out, and exits with 1 if something of the source is missing.\n"
    "Examples:\n"
    "  weir mirror promote main\n"
    "  weir mirror promote main --topic 'orders*' --wait 30s\n"
    "  weir mirror promote main --cancel";
constexpr char kFailoverFooter[] =
    "What is not copied yet stays behind, and open transactions are aborted.\n"
    "Examples:\n"
    "  weir mirror failover standby --dry-run\n"
    "  weir mirror failover standby --yes";
constexpr char kFailbackFooter[] =
    "Run it in the cluster that was failed away from, on a mirror of the one that took over. It\n"
    "removes the records that only this cluster has, and then copies what is missing.\n"
    "Examples:\n"
    "  weir mirror failback back --dry-run\n"
    "  weir mirror failback back --topic orders";

}  // namespace

void AddCutoverCommands(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<CutoverOptions>();
  const auto add = [&](const char* name, const char* help, const char* footer, auto command) {
    CLI::App* verb = AddMirrorVerb(noun, invocation, name, help, options, command);
    verb->add_option("NAME", options->name, "The mirror")->required()->check(NotEmpty());
    verb->add_option("--topic", options->topics,
                     "Only these topics, where * is any text; may be repeated")
        ->allow_extra_args(false)
        ->check(NotEmpty());
    return verb->footer(footer);
  };
  add("verify", "Compare the copy with the source, by checksum", kVerifyFooter, VerifyMirror);
  CLI::App* promote =
      add("promote", "Make topics writable once nothing is missing", kPromoteFooter, Promote);
  promote->add_flag("--cancel", options->cancel, "Let topics that still wait go on mirroring");
  CLI::App* failover =
      add("failover", "Make topics writable now, without the source", kFailoverFooter, FailOver);
  CLI::App* failback =
      add("failback", "Make existing topics follow the source again", kFailbackFooter, FailBack);
  for (CLI::App* verb : {promote, failover}) {
    verb->add_option("--wait", options->wait,
                     "How long to wait until the topics are writable; 0 does not wait")
        ->check(NotEmpty())
        ->default_str("5m");
  }
  for (CLI::App* verb : {promote, failover, failback}) {
    AddDryRun(verb, invocation, "Only show what it would do");
    AddYes(verb, invocation);
  }
}

}  // namespace weir::cli
