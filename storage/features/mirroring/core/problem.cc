// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/problem.h"

#include <algorithm>
#include <chrono>

#include "common/base/excerpt.h"
#include "common/text/utf8.h"

namespace weir::mirror {
namespace {

constexpr size_t kProblemBytesMax = 1000;

std::string UsualNextStep(Cause cause, const std::string& mirror, const std::string& topic) {
  switch (cause) {
    case Causes::CAUSE_SOURCE_UNAVAILABLE:
      return "check the source and the network to it; if it is lost, run weir mirror failover " +
             mirror;
    case Causes::CAUSE_ACCESS_DENIED:
      return "grant the right at the source, or correct the login with weir mirror update " +
             mirror;
    case Causes::CAUSE_OTHER_CLUSTER:
      return "give the source's address with weir mirror update " + mirror +
             ", or keep the copy with weir mirror failover " + mirror;
    case Causes::CAUSE_TOPIC_GONE:
      return "keep the copy with weir mirror failover " + mirror + " --topic " + topic +
             ", or delete the topic here so that a new one is copied";
    case Causes::CAUSE_DIVERGED:
      return "the copy may have the only one of these records: keep them with weir mirror "
             "failover " +
             mirror + " --topic " + topic + ", or remove them with weir mirror failback " + mirror;
    case Causes::CAUSE_EXPIRED:
      return "go on without them with weir mirror update " + mirror + " --skip-expired-topic " +
             topic + ", or delete the topic here so that it is copied afresh";
    case Causes::CAUSE_INVALID_BATCH:
      return "repair the source's replica, or delete the source's records up to that batch";
    case Causes::CAUSE_LOCAL:
      return "see the other findings of weir cluster health";
    default:
      return "";
  }
}

bool IsPrintable(std::string_view character) {
  const char32_t code = TakeCodePoint(character).value_or(0);
  // Line separators and bidirectional controls would rearrange the text around them.
  const bool rearranges = (code >= 0x2028 && code <= 0x202E) ||
                          (code >= 0x2066 && code <= 0x2069) || code == 0x061C || code == 0x200E ||
                          code == 0x200F;
  return code >= ' ' && (code <= '~' || code >= U'\u00A0') && !rearranges;
}

}  // namespace

std::string PrintableExcerpt(std::string_view text) {
  const std::string excerpt = Excerpt(text, kProblemBytesMax);
  std::string printable;
  for (std::string_view rest = excerpt; !rest.empty();) {
    std::string_view character = rest.substr(0, std::max<size_t>(CharacterBytes(rest), 1));
    rest.remove_prefix(character.size());
    printable += IsPrintable(character) ? character : "?";
  }
  return printable;
}

bool Problem::needs_action() const {
  return cause != Causes::CAUSE_SOURCE_UNAVAILABLE && cause != Causes::CAUSE_LOCAL;
}

Problem SourceProblem(const Refusal& refusal) {
  switch (refusal.code) {
    case ErrorCode::kSaslAuthenticationFailed:
    case ErrorCode::kUnsupportedSaslMechanism:
    case ErrorCode::kTopicAuthorizationFailed:
    case ErrorCode::kGroupAuthorizationFailed:
    case ErrorCode::kClusterAuthorizationFailed:
      return {Causes::CAUSE_ACCESS_DENIED, refusal.message};
    case ErrorCode::kInconsistentClusterId:
      return {Causes::CAUSE_OTHER_CLUSTER, refusal.message};
    default:
      return {Causes::CAUSE_SOURCE_UNAVAILABLE, refusal.message};
  }
}

admin::v1::MirrorProblem MessageOf(const Problem& problem, const std::string& mirror,
                                   const std::string& topic, Duration age) {
  admin::v1::MirrorProblem message;
  message.set_cause(problem.cause);
  message.set_message(PrintableExcerpt(problem.message));
  message.set_next_step(PrintableExcerpt(
      problem.next_step.empty() ? UsualNextStep(problem.cause, mirror, topic) : problem.next_step));
  message.set_age_ms(std::chrono::duration_cast<std::chrono::milliseconds>(age).count());
  message.set_needs_action(problem.needs_action());
  message.set_topic(topic);
  message.set_partition(-1);
  return message;
}

}  // namespace weir::mirror
