// SPDX-License-Identifier: Apache-2.0
#include "common/access/process/audit_topic.h"

#include <chrono>
#include <utility>

#include "common/edge/methods.h"
#include "common/records/batch_builder.h"
#include "proto/node/audit.pb.h"

namespace weir::access {
namespace {

constexpr Duration kAppendTimeout = std::chrono::seconds(10);

struct Destination {
  int32_t partition = 0;
  host::Endpoint leader;
};

Result<Destination> DestinationOf(const metadata::Image& image, const ProcessSettings& settings) {
  const metadata::Topic* topic = image.TopicNamed(settings.audit.topic);
  const int32_t count = topic != nullptr ? image.PartitionCount(topic->id) : 0;
  if (count == 0) {
    return Fail(Error::Kind::kNotFound,
                "it does not exist; create it with weir topic create " + settings.audit.topic);
  }
  const int32_t index = settings.process.id % count;
  const metadata::Node* leader =
      image.nodes.Find(image.partitions.Find({topic->id, PartitionIndex(index)})->leader);
  const metadata::Listener* internal = leader ? leader->ListenerNamed("internal") : nullptr;
  if (internal == nullptr) {
    return Fail(Error::Kind::kUnavailable, "partition " + std::to_string(index) + " has no leader");
  }
  return Destination{index, internal->host + ":" + std::to_string(internal->port)};
}

}  // namespace

void AppendToAuditTopic(host::Host host, const metadata::Image& image,
                        const ProcessSettings& settings, const std::vector<std::string>& lines,
                        Callback<void(Result<void>)> done) {
  const auto to = DestinationOf(image, settings);
  if (!to) {
    return host.strand.Post(
        [error = to.error(), done = std::move(done)]() mutable { done(std::unexpected(error)); });
  }
  records::BatchBuilder batch;
  const std::string key = settings.name();
  for (const std::string& line : lines) batch.Add(host.clock.WallNow(), key, line);
  node::v1::AppendAuditRequest request;
  request.set_topic(settings.audit.topic);
  request.set_partition(to->partition);
  request.set_batch(batch.Build().ToString());
  host.network.Call(to->leader, node::v1::Audit::kAppend, edge::Encode(request), kAppendTimeout,
                    [done = std::move(done)](const host::CallStatus& status, const Bytes&) mutable {
                      if (status.ok()) return done({});
                      done(Fail(Error::Kind::kUnavailable, status.message));
                    });
}

}  // namespace weir::access
