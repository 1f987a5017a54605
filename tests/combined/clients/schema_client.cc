// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/clients/schema_client.h"

#include <glog/logging.h>

#include <chrono>
#include <set>
#include <utility>

#include "proto/admin/schemas.pb.h"

namespace weir::combined {
namespace {

constexpr Duration kSchemaCallTime = std::chrono::milliseconds(1500);
constexpr int kBurstClients = 10;
constexpr int kBurstRegistrations = 2;

// The producers' records have this subject's schemas.
constexpr char kRecordSubject[] = "events-value";
// It is rarely used, so that a backup may not know its context.
constexpr char kLabSubject[] = ":.lab:trials";

std::string AvroTextOf(OfferId id, const SchemaOffer& offer) {
  return R"({"type": "record", "name": "Event", "doc": "#)" + std::to_string(id) +
         R"(", "fields": [{"name": ")" + offer.field + R"(", "type": ")" + offer.type +
         R"(", "default": )" + (offer.type == "int" ? "0" : R"("")") + "}]}";
}

OfferId OfferIn(const admin::v1::Schema& schema) {
  const size_t mark = schema.text().find('#');
  CHECK(mark != std::string::npos) << "nobody registered " << schema.text();
  return std::stoul(schema.text().substr(mark + 1));
}

SchemaId SchemaIdOf(const admin::v1::SchemaVersion& version) {
  return {version.subject() == kLabSubject ? ".lab" : "", version.id()};
}

void StartAlone(Task<bool> task) {
  host::Spawn<bool>(std::move(task), [](bool) {});
}

}  // namespace

SchemaClient::SchemaClient(Workload& workload)
    : workload_(workload),
      history_(workload.history.schemas),
      agent_(workload.host, workload.nodes) {
  for (const host::Endpoint& node : workload.admin_nodes) {
    nodes_.emplace_back(workload.host, std::vector{node});
  }
}

template <class Response>
Task<client::Outcome<Response>> SchemaClient::Call(size_t node, std::string method,
                                                   const google::protobuf::MessageLite& request) {
  client::Admin admin(workload_.host, nodes_.at(node), {kSchemaCallTime, kSchemaCallTime});
  auto outcome = co_await host::Await<client::Outcome<Response>>(
      [&](auto done) { admin.Call<Response>("Schemas/" + method, request, std::move(done)); });
  VLOG_IF(1, !outcome) << workload_.now() << ": " << method << ": " << outcome.error().message;
  co_return outcome;
}

// It does not wait for its calls, so that a node that is down holds up none at the others.
Task<void> SchemaClient::Run() {
  while (true) {
    // Some backups find the registry unchanged.
    co_await agent_.Sleep(std::chrono::milliseconds(agent_.Draw(20, agent_.OneIn(5) ? 1500 : 400)));
    if (workload_.are_writers_paused) continue;
    const int choice = agent_.Draw(1, 8);
    if (choice <= 4) host::Spawn(Evolve());
    if (choice == 5 || choice == 6) StartRivals();
    if (choice == 7) host::Spawn(UseBriefly());
    if (choice == 8) StartAlone(List(DrawNode(), false));
  }
}

OfferId SchemaClient::Note(std::string subject, std::string field, std::string type) {
  history_.offers.push_back({std::move(subject), std::move(field), std::move(type)});
  return history_.offers.size() - 1;
}

std::string SchemaClient::DrawSubject() {
  if (agent_.OneIn(8)) return kLabSubject;
  return agent_.OneIn(4) ? "orders-value" : kRecordSubject;
}

Task<void> SchemaClient::Evolve() {
  std::string subject = DrawSubject();
  std::string field = agent_.OneIn(2) ? "a" : "b";
  const OfferId id = Note(std::move(subject), std::move(field), agent_.OneIn(2) ? "int" : "string");
  const bool is_registered = co_await Register(id);
  if (is_registered && agent_.OneIn(4)) co_await Delete(id, /*is_permanent=*/false);
}

// Each can follow the subject's latest version, and neither can follow the other.
void SchemaClient::StartRivals() {
  const std::string subject = DrawSubject();
  const std::string field = "f" + std::to_string(history_.offers.size());
  for (const char* type : {"int", "string"}) StartAlone(Register(Note(subject, field, type)));
}

Task<void> SchemaClient::UseBriefly() {
  const OfferId id = Note("draft-" + std::to_string(history_.offers.size()), "a", "int");
  if (!co_await Register(id)) co_return;
  if (!co_await Delete(id, /*is_permanent=*/false)) co_return;
  co_await LookUp(history_.offers[id].id, DrawNode());
  co_await Delete(id, /*is_permanent=*/true);
}

void SchemaClient::StartBurst() {
  for (int i = 0; i < kBurstClients; ++i) host::Spawn(Churn());
}

Task<void> SchemaClient::Churn() {
  for (int i = 0; i < kBurstRegistrations; ++i) {
    co_await agent_.Sleep(std::chrono::microseconds(agent_.Draw(0, 5000)));
    co_await Register(Note("burst-" + std::to_string(history_.offers.size()), "a", "int"));
  }
}

Task<bool> SchemaClient::Register(OfferId id) {
  SchemaOffer& offer = history_.offers[id];
  admin::v1::RegisterSchemaRequest request;
  request.set_subject(offer.subject);
  request.mutable_schema()->set_text(AvroTextOf(id, offer));
  const auto response =
      co_await Call<admin::v1::RegisterSchemaResponse>(DrawNode(), "RegisterSchema", request);
  if (!response) co_return false;
  offer.registered_at = workload_.now();
  offer.id = SchemaIdOf(response->version());
  offer.version = response->version().version();
  VLOG(1) << workload_.now() << ": schema " << id << " is version " << offer.version << " of "
          << offer.subject << ", with the id " << offer.id.id;
  if (offer.subject == kRecordSubject) workload_.record_schema = id;
  for (size_t node = 0; node < nodes_.size(); ++node) StartAlone(LookUp(offer.id, node));
  co_return true;
}

Task<bool> SchemaClient::Delete(OfferId id, bool is_permanent) {
  SchemaOffer& offer = history_.offers[id];
  (is_permanent ? offer.destruction_requested_at : offer.deletion_requested_at) = workload_.now();
  admin::v1::DeleteSchemasRequest request;
  request.set_subject(offer.subject);
  request.set_version(offer.version);
  request.set_permanent(is_permanent);
  const auto response =
      co_await Call<admin::v1::DeleteSchemasResponse>(DrawNode(), "DeleteSchemas", request);
  if (response && !is_permanent) offer.deleted_at = workload_.now();
  co_return response.has_value();
}

Task<bool> SchemaClient::LookUp(SchemaId id, size_t node) {
  admin::v1::GetSchemaRequest request;
  request.set_id(id.id);
  if (!id.context.empty()) request.set_subject(kLabSubject);
  SchemaLookup lookup{.id = id, .began_at = workload_.now()};
  const auto response = co_await Call<admin::v1::GetSchemaResponse>(node, "GetSchema", request);
  if (!response && response.error().reason != "RESOURCE_NOT_FOUND") co_return false;
  if (response) lookup.found = OfferIn(response->schema());
  lookup.ended_at = workload_.now();
  history_.lookups.push_back(std::move(lookup));
  co_return true;
}

Task<bool> SchemaClient::List(size_t node, bool is_final) {
  admin::v1::ListSchemaVersionsRequest request;
  request.set_prefix(":*:");
  request.set_deleted(admin::v1::DELETED_SCHEMAS_INCLUDED);
  request.set_include_schemas(true);
  request.set_page_size(10'000);
  const auto response =
      co_await Call<admin::v1::ListSchemaVersionsResponse>(node, "ListSchemaVersions", request);
  if (!response) co_return false;
  SchemaListing& listing = history_.listings.emplace_back(SchemaListing{.is_final = is_final});
  for (const admin::v1::SchemaVersion& each : response->versions()) {
    listing.subjects[each.subject()][each.version()] = {SchemaIdOf(each), OfferIn(each.schema()),
                                                        each.deleted()};
  }
  co_return true;
}

Task<void> SchemaClient::RegisterAtStandby() {
  std::set<int32_t> ids;
  for (const SchemaOffer& offer : history_.offers) {
    if (offer.subject == kRecordSubject && offer.registered_at != kNever) ids.insert(offer.id.id);
  }
  for (int i = 0; i < kBurstClients; ++i) {
    const OfferId id = Note(kRecordSubject, "a", "int");
    admin::v1::RegisterSchemaRequest request;
    request.set_subject(kRecordSubject);
    request.mutable_schema()->set_text(AvroTextOf(id, history_.offers[id]));
    std::ignore =
        co_await Call<admin::v1::RegisterSchemaResponse>(DrawNode(), "RegisterSchema", request);
  }
  for (const int32_t id : ids) {
    if (co_await LookUp({"", id}, DrawNode()) && !history_.lookups.back().found)
      history_.lookups.pop_back();
  }
}

Task<void> SchemaClient::ReadAll(bool is_final) {
  constexpr Duration kPause = std::chrono::milliseconds(100);
  std::set<SchemaId> ids;
  for (const SchemaOffer& offer : history_.offers) {
    if (offer.registered_at != kNever) ids.insert(offer.id);
  }
  for (const SchemaId& id : ids) {
    while (!co_await LookUp(id, DrawNode())) co_await agent_.Sleep(kPause);
  }
  for (size_t node = 0; node < nodes_.size(); ++node) {
    while (!co_await List(node, is_final)) co_await agent_.Sleep(kPause);
  }
}

}  // namespace weir::combined
