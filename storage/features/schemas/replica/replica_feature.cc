// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/replica/replica_feature.h"

#include <chrono>
#include <functional>
#include <string_view>
#include <utility>

#include "common/access/grpc/rules/rule_kinds.h"
#include "common/edge/serve.h"
#include "common/host/homebound.h"

namespace weir::registry {
namespace {

// Much longer than a failover takes.
constexpr Duration kUnreadableAfter = std::chrono::seconds(10);

constexpr std::pair<std::string_view, access::MethodRule> kLogRules[] = {
    {node::v1::SchemaLog::kRead, access::kNodes},
    {node::v1::SchemaLog::kGetEnd, access::kNodes},
    {node::v1::SchemaLog::kWrite, access::kNodes},
};

}  // namespace

ReplicaFeature::ReplicaFeature(const storage::ShardCore& core, const Config& config)
    : FeatureOf(core), registry_(core, config) {
  if (core.node->shard() != 0) return;
  follower_ = std::make_unique<LogFollower>(core, [this](const auto& snapshot) {  //
    PublishToShards(snapshot);
  });
  writer_ = std::make_unique<LogWriter>(registry_);
}

void ReplicaFeature::ImageApplied(const metadata::Image& before, const metadata::Image& after) {
  if (!follower_) return;
  follower_->ImageChanged();
  registry_.ImageChanged(before, after);
}

void ReplicaFeature::PublishToShards(const std::shared_ptr<const Snapshot>& snapshot) {
  for (ReplicaFeature* shard : shards_) {
    host::CallOn(shard->core_.host.strand, core_.host.strand, shard->registry_,
                 [snapshot](Registry& registry) { registry.Publish(snapshot); });
  }
}

template <class T, class Call>
host::Task<Answer<T>> ReplicaFeature::AtWriter(Call call) {
  ReplicaFeature& first = *shards_.front();
  co_return co_await host::Await<Answer<T>>([&](auto done) {
    auto back = host::Homebound(core_.host.strand, Callback<void(Answer<T>)>(std::move(done)));
    host::CallOn(first.core_.host.strand, core_.host.strand, *first.writer_,
                 [call = std::move(call), back = std::move(back)](LogWriter& writer) mutable {
                   call(writer, std::move(back));
                 });
  });
}

host::Task<Answer<node::v1::SchemaResult>> ReplicaFeature::ServeWrite(
    node::v1::SchemaCommand command) {
  return AtWriter<node::v1::SchemaResult>(
      [command = std::move(command)](LogWriter& writer, auto done) mutable {
        writer.Write(std::move(command), std::move(done));
      });
}

host::Task<Answer<node::v1::SchemaLogPosition>> ReplicaFeature::ServeGetEnd(
    node::v1::GetSchemaLogEndRequest) {
  return AtWriter<node::v1::SchemaLogPosition>(
      [](LogWriter& writer, auto done) { writer.GetEnd(std::move(done)); });
}

host::Methods ReplicaFeature::InternalMethods() {
  return {edge::Serve(node::v1::SchemaLog::kRead, &core_, ServeRead),
          edge::Serve(node::v1::SchemaLog::kGetEnd, this, &ReplicaFeature::ServeGetEnd),
          edge::Serve(node::v1::SchemaLog::kWrite, this, &ReplicaFeature::ServeWrite)};
}

access::RuleTable ReplicaFeature::AccessRules() const { return kLogRules; }

void ReplicaFeature::ReportHealth(node::v1::HealthReport& report) {
  if (!follower_) return;
  const Backoff<Refusal>& failure = follower_->failure();
  const std::optional<Refusal>& error = failure.error();
  if (error && core_.host.clock.Now() - failure.since() > kUnreadableAfter) {
    report.mutable_schema_registry()->set_read_failure(error->message);
  }
  const size_t bytes_max = registry_.config().stored_bytes_max();
  if (registry_.state().bytes > bytes_max / 10 * 9) {
    report.mutable_schema_registry()->set_bytes(registry_.state().bytes);
    report.mutable_schema_registry()->set_bytes_max(bytes_max);
  }
}

host::Task<telemetry::Reading> ReplicaFeature::ReadMetrics(Duration /*patience*/) {
  if (!registry_.is_loaded()) co_return nullptr;
  co_return [schemas = registry_.state().schemas.size(), bytes = registry_.state().bytes,
             bytes_max = registry_.config().stored_bytes_max()](telemetry::Sheet& sheet,
                                                                telemetry::Detail) {
    sheet.Gauge("weir_schemas", "Schemas in this node's copy of the schema registry.",
                static_cast<int64_t>(schemas));
    sheet.Gauge("weir_schema_registry_bytes", "The memory that stored schemas take.",
                static_cast<int64_t>(bytes));
    sheet.Gauge("weir_schema_registry_limit_bytes",
                "The memory that stored schemas may take. Beyond it, new ones are rejected.",
                static_cast<int64_t>(bytes_max));
  };
}

}  // namespace weir::registry
