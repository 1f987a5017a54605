// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/output/list_caveats.h"
#include "cli/output/progress_bar.h"
#include "cli/placement/commands.h"
#include "cli/placement/operations.h"
#include "cli/placement/partition_words.h"
#include "cli/placement/throttle.h"
#include "cli/words/quantity.h"
#include "common/host/sleep.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr Duration kLookAgain = std::chrono::milliseconds(500);
// One request names no more partitions.
constexpr size_t kNamesMost = 1000;

struct ListOptions {
  std::string topic;
  bool moving = false;
};

host::Task<int> List(Cluster& cluster, Common common, ListOptions options) {
  Listing listing({"partition", "leader", "leader_epoch", "replicas", "isr", "adding", "removing",
                   "why_leaderless"});
  admin::ListPartitionsRequest request;
  request.set_parent("topics/" + (options.topic.empty() ? "-" : options.topic));
  auto answer = co_await AskAllPages<admin::ListPartitionsResponse>(
      cluster, "Partitions/ListPartitions", request);
  if (!answer) co_return co_await ComplainOfTopic(cluster, options.topic, answer.error());
  for (const auto& each : answer->partitions()) {
    if (options.moving && each.adding().empty() && each.removing().empty()) continue;
    listing.Add({ShortName(each.name()), each.leader(), each.leader_epoch(),
                 ListOf(each.replicas()), ListOf(each.isr()), ListOf(each.adding()),
                 ListOf(each.removing()), each.why_leaderless()});
  }
  Print(common, listing);
  NoteCaveatsOf(*answer);
  co_return kOk;
}

// How many of the named partitions are still moving.
host::Task<client::Outcome<int>> CountMoving(Cluster& cluster, std::vector<MoveWord> moves) {
  int moving = 0;
  std::string asked;
  client::Outcome<admin::GetTopicResponse> topic;
  std::ranges::sort(moves, {}, [](const MoveWord& move) { return move.partition.topic; });
  for (const MoveWord& move : moves) {
    if (move.partition.topic != asked) {
      asked = move.partition.topic;
      admin::GetTopicRequest request;
      request.set_name("topics/" + asked);
      topic = co_await Ask<admin::GetTopicResponse>(cluster, "Topics/GetTopic", request);
      if (!topic) co_return std::unexpected(topic.error());
    }
    if (move.partition.partition >= topic->partitions_size()) continue;
    const admin::Partition& partition = topic->partitions(move.partition.partition);
    moving += partition.adding().empty() && partition.removing().empty() ? 0 : 1;
  }
  co_return moving;
}

struct ReassignOptions {
  std::vector<std::string> moves;
  int wait_seconds = 0;
  // Empty: none.
  std::string throttle;
};

host::Task<int> WaitForMoves(Cluster& cluster, std::vector<MoveWord> moves, int wait_seconds) {
  Instant deadline = cluster.host.clock.Now() + std::chrono::seconds(wait_seconds);
  ProgressBar bar("Moving");
  while (true) {
    auto moving = co_await CountMoving(cluster, moves);
    const bool is_late = cluster.host.clock.Now() + kLookAgain >= deadline;
    if (!moving || is_late) bar.End();
    if (!moving) co_return Complain(moving.error());
    if (*moving == 0) co_return kOk;
    if (is_late) {
      co_return Complain(std::to_string(*moving) +
                         " partitions are still moving, and go on; see: weir partition list "
                         "--moving");
    }
    bar.Show(cluster.host.clock.Now(), std::ssize(moves) - *moving, std::ssize(moves),
             std::to_string(*moving) + " partitions are moving");
    co_await host::Sleep(cluster.host, kLookAgain);
  }
}

host::Task<int> Reassign(Cluster& cluster, Common common, ReassignOptions options) {
  using Response = admin::ReassignPartitionsResponse;
  admin::ReassignPartitionsRequest request;
  request.set_validate_only(true);
  std::vector<MoveWord> moves;
  for (const std::string& word : options.moves) {
    auto move = ParseMove(word);
    if (!move) co_return Complain(move.error().message, kUsage);
    auto* added = request.add_moves();
    added->set_name(move->partition.name());
    for (int32_t node : move->nodes) added->add_replicas(node);
    moves.push_back(*std::move(move));
  }
  const auto call = CallerOf<Response>(cluster, "Partitions/ReassignPartitions");
  auto answer = co_await call(request);
  if (!answer) co_return Complain(answer.error());
  const Question question{"Reassign these partitions?", Asks::kIfRequired};
  if (const int code = AskForConsent(common, {&answer->effect(), 1}, question); code != kOk) {
    co_return code;
  }
  const bool is_throttled = !options.throttle.empty() && !common.dry_run;
  if (is_throttled) {
    auto rate = ParseBytes(options.throttle);
    if (!rate) co_return Complain(rate.error().message, kUsage);
    auto throttled = co_await Throttle(cluster, moves, *rate);
    if (!throttled) co_return Complain(throttled.error());
  }
  if (!common.dry_run) {
    const auto [declined, begun] =
        co_await ConfirmEffect<Response>(common, call, request, answer->effect(), question);
    if (declined) co_return *declined;
    if (!begun) co_return Complain(begun.error());
    answer = begun;
  }
  Listing listing({"partition", "status", "replicas", "operation"});
  for (const auto& move : request.moves()) {
    listing.Add({ShortName(move.name()), StatusOf(common), ListOf(move.replicas()),
                 NumberOf(answer->operation())});
  }
  int code = kOk;
  if (!common.dry_run && options.wait_seconds > 0) {
    code = co_await WaitForMoves(cluster, moves, options.wait_seconds);
  }
  if (is_throttled && options.wait_seconds > 0 && code == kOk) {
    auto ended = co_await Unthrottle(cluster, std::move(moves));
    if (!ended) co_return Complain(ended.error());
  }
  Print(common, listing);
  co_return code;
}

host::Task<int> Cancel(Cluster& cluster, Common common, std::vector<std::string> words) {
  admin::CancelReassignmentsRequest request;
  Listing listing({"partition", "status"});
  for (const std::string& word : words) {
    auto partition = ParsePartition(word);
    if (!partition) co_return Complain(partition.error().message, kUsage);
    request.add_names(partition->name());
    listing.Add({word, StatusOf(common)});
  }
  request.set_validate_only(common.dry_run);
  auto answer = co_await AskToChange<admin::CancelReassignmentsResponse>(
      cluster, "Partitions/CancelReassignments", request);
  if (!answer) co_return Complain(answer.error());
  Print(common, listing);
  co_return kOk;
}

struct ElectOptions {
  std::vector<std::string> words;
  bool unclean = false;
};

// The partitions that the words name: "orders/0", or all of "orders".
host::Task<client::Outcome<std::vector<std::string>>> NamesIn(Cluster& cluster,
                                                              std::vector<std::string> words) {
  std::vector<std::string> names;
  for (const std::string& word : words) {
    if (auto partition = ParsePartition(word)) {
      names.push_back(partition->name());
      continue;
    }
    admin::GetTopicRequest request;
    request.set_name("topics/" + word);
    auto topic = co_await Ask<admin::GetTopicResponse>(cluster, "Topics/GetTopic", request);
    if (!topic) co_return std::unexpected(topic.error());
    for (const auto& each : topic->partitions()) names.push_back(each.name());
  }
  co_return names;
}

host::Task<int> Elect(Cluster& cluster, Common common, ElectOptions options) {
  auto names = co_await NamesIn(cluster, options.words);
  if (!names) co_return Complain(names.error());
  Listing listing({"partition", "status", "leader", "message"});
  int code = kOk;
  for (size_t from = 0; from < names->size(); from += kNamesMost) {
    admin::ElectLeadersRequest request;
    request.set_election(options.unclean ? admin::ElectLeadersRequest::ELECTION_UNCLEAN
                                         : admin::ElectLeadersRequest::ELECTION_PREFERRED);
    for (size_t i = from; i < std::min(from + kNamesMost, names->size()); ++i) {
      request.add_names((*names)[i]);
    }
    const auto [declined, answer] = co_await AskWithConsent<admin::ElectLeadersResponse>(
        cluster, common, "Partitions/ElectLeaders", request,
        {"Lose these records permanently?", Asks::kIfAnyLoss});
    if (declined) co_return *declined;
    if (!answer) co_return Complain(answer.error());
    for (const auto& result : answer->results()) {
      bool is_done = result.reason().empty();
      std::string status = !is_done ? result.reason() : result.unclean() ? "UNCLEAN" : "OK";
      if (is_done && common.dry_run) status = "POSSIBLE";
      listing.Add({ShortName(result.name()), status, result.leader(), result.message()});
      if (!is_done && result.reason() != "ELECTION_NOT_NEEDED") code = kFailed;
    }
  }
  Print(common, listing);
  co_return code;
}

struct AcceptLossOptions {
  std::vector<std::string> words;
  bool all = false;
};

std::string RangesText(const auto& ranges) {
  std::string text;
  for (const admin::AcceptLossResponse::Range& range : ranges) {
    text += (text.empty() ? "" : ",") + std::to_string(range.start_offset());
    if (!range.has_end_offset()) {
      text += "-";
    } else if (range.end_offset() > range.start_offset() + 1) {
      text += "-" + std::to_string(range.end_offset() - 1);
    }
  }
  return text;
}

host::Task<int> AcceptLoss(Cluster& cluster, Common common, AcceptLossOptions options) {
  if (options.all != options.words.empty()) {
    co_return Complain("name the partitions, or use --all", kUsage);
  }
  auto names = co_await NamesIn(cluster, options.words);
  if (!names) co_return Complain(names.error());
  Listing listing({"partition", "suspected_offsets", "corrupt_offsets", "problem"});
  int code = kOk;
  int32_t remaining = 0;
  for (size_t from = 0; options.all || from < names->size(); from += kNamesMost) {
    admin::AcceptLossRequest request;
    request.set_all(options.all);
    for (size_t i = from; i < std::min(from + kNamesMost, names->size()); ++i) {
      request.add_names((*names)[i]);
    }
    const auto [declined, answer] = co_await AskWithConsent<admin::AcceptLossResponse>(
        cluster, common, "Partitions/AcceptLoss", request, {"Accept this loss permanently?"});
    if (declined) co_return *declined;
    if (!answer) co_return Complain(answer.error());
    for (const auto& result : answer->results()) {
      listing.Add({ShortName(result.name()), RangesText(result.suspected()),
                   RangesText(result.corrupt()), result.problem()});
      if (!result.problem().empty()) code = kFailed;
    }
    remaining = answer->remaining_count();
    // The next call would meet the same partitions again.
    if (options.all && (remaining == 0 || common.dry_run || code != kOk)) break;
  }
  Print(common, listing);
  if (remaining > 0) {
    Complain(std::to_string(remaining) +
             " more partitions have a loss: name their topics, or run "
             "this again when these are accepted");
  }
  co_return code;
}

void AddAcceptLoss(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<AcceptLossOptions>();
  CLI::App* accept = noun->add_subcommand(
      "accept-loss",
      "Give up corrupt records that have no intact copy, and clear suspected losses");
  accept->add_option("PARTITION", options->words,
                     "TOPIC/NUMBER, or TOPIC for all of its partitions");
  accept->add_flag("--all", options->all, "Every partition that has a loss");
  AddYes(accept, invocation);
  AddDryRun(accept, invocation);
  accept->footer(
      "It clears the findings damaged_replica and records_may_be_lost. Intact records stay,\n"
      "except for the earlier ones in __transaction_state.\n"
      "Examples:\n"
      "  weir partition accept-loss orders/0\n"
      "  weir partition accept-loss --all --dry-run");
  AddFormat(accept, invocation);
  OnCluster(accept, invocation, [options](Cluster& cluster, Common common) {
    return AcceptLoss(cluster, common, *options);
  });
}

struct TransferOptions {
  std::string partition;
  int32_t node = 0;
};

// The node becomes the preferred replica too: else leadership would go back in a minute.
host::Task<int> TransferLeader(Cluster& cluster, Common common, TransferOptions options) {
  const auto word = ParsePartition(options.partition);
  if (!word) co_return Complain(word.error().message, kUsage);
  admin::GetTopicRequest asked;
  asked.set_name("topics/" + word->topic);
  auto topic = co_await Ask<admin::GetTopicResponse>(cluster, "Topics/GetTopic", asked);
  if (!topic) co_return co_await ComplainOfTopic(cluster, word->topic, topic.error());
  if (word->partition >= topic->partitions_size()) {
    co_return Complain(word->topic + " has the partitions 0 to " +
                       std::to_string(topic->partitions_size() - 1));
  }
  const admin::Partition& partition = topic->partitions(word->partition);
  if (!partition.adding().empty() || !partition.removing().empty()) {
    co_return Complain(options.partition + " is moving: wait for that, or cancel it");
  }
  if (std::ranges::count(partition.isr(), options.node) == 0) {
    co_return Complain("only a replica in sync can lead " + options.partition + ": name one of " +
                       TextOf(ListOf(partition.isr())));
  }
  const auto& preferred = partition.in_leader_racks();
  if (!preferred.empty() && std::ranges::count(preferred, options.node) == 0) {
    co_return Complain(
        "that node is outside the topic's weir.leader.racks: change the setting, or name one of " +
        TextOf(ListOf(preferred)));
  }
  admin::ReassignPartitionsRequest request;
  auto* move = request.add_moves();
  move->set_name(partition.name());
  move->add_replicas(options.node);
  for (int32_t node : partition.replicas()) {
    if (node != options.node) move->add_replicas(node);
  }
  auto moved = co_await AskToChange<admin::ReassignPartitionsResponse>(
      cluster, "Partitions/ReassignPartitions", request);
  if (!moved) co_return Complain(moved.error());
  co_return co_await Elect(cluster, common, {.words = {options.partition}});
}

void AddTransferLeader(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<TransferOptions>();
  CLI::App* transfer = noun->add_subcommand(
      "transfer-leader", "Make another replica the leader and the preferred replica");
  transfer->add_option("PARTITION", options->partition, "TOPIC/NUMBER")->required();
  transfer->add_option("NODE", options->node, "The new leader, which must be in sync")->required();
  transfer->footer("Examples:\n  weir partition transfer-leader orders/0 2");
  AddFormat(transfer, invocation);
  OnCluster(transfer, invocation, [options](Cluster& cluster, Common common) {
    return TransferLeader(cluster, common, *options);
  });
}

void AddReassign(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<ReassignOptions>();
  CLI::App* reassign = noun->add_subcommand("reassign", "Reassign partitions to other nodes");
  reassign
      ->add_option("MOVE", options->moves,
                   "TOPIC/NUMBER=NODE,NODE,...: the new replicas, with the preferred leader first")
      ->required();
  reassign->alias("move");
  AddDryRun(reassign, invocation);
  reassign
      ->add_option("--wait", options->wait_seconds,
                   "Wait until all are reassigned, for up to this many seconds")
      ->check(CLI::Range(0, 86400));
  reassign->add_option(
      "--throttle", options->throttle,
      "Bytes per second that each node may send and receive for them, as in 20MB. --wait removes "
      "the throttle afterwards; otherwise reset *.replication.throttled.* yourself");
  reassign->footer(
      "Either all reassignments start, or none does.\n"
      "Examples:\n"
      "  weir partition reassign orders/0=1,2,3\n"
      "  weir partition reassign orders/0=4,2,3 orders/1=2,3,4 --wait 600 --throttle 20MB");
  AddFormat(reassign, invocation);
  AddYes(reassign, invocation);
  OnCluster(reassign, invocation, [options](Cluster& cluster, Common common) {
    return Reassign(cluster, common, *options);
  });
}

void AddElect(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<ElectOptions>();
  CLI::App* elect = noun->add_subcommand("elect", "Run a preferred or an unclean leader election");
  elect->add_option("PARTITION", options->words, "TOPIC/NUMBER, or TOPIC for all of its partitions")
      ->required();
  elect->add_flag(
      "--unclean", options->unclean,
      "For leaderless partitions: elect any available replica. Records that it lacks are LOST");
  AddYes(elect, invocation);
  AddDryRun(elect, invocation);
  elect->footer(
      "A preferred replica also becomes the leader automatically, a minute after it is in sync.\n"
      "Examples:\n"
      "  weir partition elect orders\n"
      "  weir partition elect orders/0 orders/3\n"
      "  weir partition elect orders/0 --unclean");
  AddFormat(elect, invocation);
  OnCluster(elect, invocation, [options](Cluster& cluster, Common common) {
    return Elect(cluster, common, *options);
  });
}

}  // namespace

void AddPartitionCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun =
      app.add_subcommand("partition", "List and reassign partitions, and elect their leaders");
  noun->require_subcommand(1);

  auto options = std::make_shared<ListOptions>();
  CLI::App* list = noun->add_subcommand("list", "List partitions")->alias("status");
  list->add_option("TOPIC", options->topic, "Only this topic; default: all");
  list->add_flag("--moving", options->moving, "Only partitions that are being reassigned");
  list->footer("Examples:\n  weir partition list orders\n  weir partition list --moving");
  AddFormat(list, invocation);
  AddWatch(list, invocation);
  OnCluster(list, invocation,
            [options](Cluster& cluster, Common common) { return List(cluster, common, *options); });

  AddReassign(noun, invocation);

  auto words = std::make_shared<std::vector<std::string>>();
  CLI::App* cancel =
      noun->add_subcommand("cancel", "Cancel reassignments, and return to the original replicas");
  cancel->add_option("PARTITION", *words, "TOPIC/NUMBER")->required();
  cancel->footer(
      "Examples:\n  weir partition cancel orders/0\n  weir partition cancel orders/0 logs/2");
  AddFormat(cancel, invocation);
  AddDryRun(cancel, invocation);
  OnCluster(cancel, invocation,
            [words](Cluster& cluster, Common common) { return Cancel(cluster, common, *words); });

  AddElect(noun, invocation);
  AddTransferLeader(noun, invocation);
  AddAcceptLoss(noun, invocation);
}

}  // namespace weir::cli
