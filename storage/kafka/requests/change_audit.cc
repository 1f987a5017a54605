// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/change_audit.h"

#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "common/access/audit/audit_log.h"
#include "common/base/excerpt.h"
#include "common/metadata/topic_name.h"
#include "storage/kafka/schema/apis.h"
#include "storage/kafka/wire/message_text.h"

namespace weir::kafka {
namespace {

constexpr size_t kAuditedRequestBytesMax = 56 << 10;
// Folded events are held in memory for a minute.
constexpr size_t kAuditedCommitBytesMax = 1 << 10;

// A request of which any item has succeeded counts as allowed, with the errors of the others.
void RecordChange(access::AuditLog& audit, const host::Caller& caller, std::string request,
                  const Part& response, bool is_folded) {
  const std::vector<int16_t> all = ErrorCodesOf(response);
  std::set<int16_t> codes(all.begin(), all.end());
  const bool has_changed = codes.erase(0) > 0;
  std::string errors;
  for (const int16_t code : codes) {
    errors.append(errors.empty() ? "" : ", ").append(NameOf(static_cast<ErrorCode>(code)));
  }
  if (has_changed && !errors.empty()) request += " (in part: " + std::exchange(errors, "") + ")";
  audit.Record(access::ChangeEvent{caller, ApiWithKey(response.message->api_key)->name, request,
                                   errors, is_folded});
}

Callback<void(const Part&)> EventFor(const Broker& broker, const host::Caller& caller,
                                     std::string request, bool is_folded) {
  return [audit = broker.audit, caller, request = std::move(request), is_folded](
             const Part& response) { RecordChange(*audit, caller, request, response, is_folded); };
}

}  // namespace

Callback<void(const Part&)> BeginChangeEvent(const Broker& broker, const host::Caller& caller,
                                             const Part& request) {
  if (!broker.audit->records_changes()) return nullptr;
  return EventFor(broker, caller, TextOf(request, kAuditedRequestBytesMax), /*is_folded=*/false);
}

// A consumer that assigns its own partitions commits exactly as a tool that resets offsets does,
// and it does so every few seconds. Without the offsets its events are equal, and can be folded.
Callback<void(const Part&)> BeginChangeEvent(const Broker& broker, const host::Caller& caller,
                                             const OffsetCommitRequest& request) {
  if (!broker.audit->records_changes()) return nullptr;
  std::string text = "group_id: \"" + Excerpt(request.group_id, kAuditedCommitBytesMax) + "\"";
  for (const auto& topic : request.topics) {
    if (text.size() > kAuditedCommitBytesMax) break;
    const metadata::Topic* known = broker.catalog->image().topics.Find(TopicId(topic.topic_id));
    const std::string_view name = known != nullptr ? std::string_view(known->name) : topic.name;
    text += " topic: \"" + Excerpt(name, metadata::kTopicNameMax) + "\"";
  }
  return EventFor(broker, caller, std::move(text), /*is_folded=*/true);
}

}  // namespace weir::kafka
