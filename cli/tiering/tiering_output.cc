// SPDX-License-Identifier: Apache-2.0
#include "cli/tiering/tiering_output.h"

#include <chrono>
#include <iostream>
#include <string>
#include <vector>

#include "cli/words/moment.h"
#include "cli/words/quantity.h"

namespace weir::cli {
namespace {

using admin::v1::Bucket;
using admin::v1::TopicTiering;

// The API's -1 is null.
Json KnownFigure(int64_t figure) { return figure < 0 ? Json() : Json(figure); }
Json TimeOrNull(int64_t ms) { return ms == 0 ? Json() : Json(FormatMoment({ms})); }
Json TextOrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }

// "STATE_ON" as "ON".
std::string WithoutEnumPrefix(const std::string& name) { return name.substr(name.find('_') + 1); }

// "local_bytes": 1200 becomes "local_size": "1.2 kB", and "upload_lag_ms": 5 "upload_lag_time": "5
// ms".
Json WithUnits(const Json& object) {
  Json shown = Json::object();
  for (const auto& [key, value] : object.items()) {
    const std::string stem = key.substr(0, key.rfind('_'));
    if (key.ends_with("_bytes")) {
      shown[stem + "_size"] = value.is_null() ? value : Json(FormatBytes(value.get<int64_t>()));
    } else if (key.ends_with("_ms")) {
      const std::chrono::milliseconds time(value.is_null() ? 0 : value.get<int64_t>());
      shown[stem + "_time"] = time.count() == 0 ? Json() : Json(FormatDuration(time));
    } else if (!value.is_structured() || HasCaveats(value)) {
      shown[key] = value;
    }
  }
  return shown;
}

void PrintSheetSection(const Common& common, const std::string& heading, const Json& object) {
  std::cout << '\n';
  PrintHeading(heading);
  PrintObject(common, WithUnits(object));
}

// Errors are too long for a column, so they follow the table.
void PrintTableSection(const Common& common, const std::string& heading, const Json& rows) {
  if (rows.empty()) return;
  std::vector<std::string> columns;
  const Json first = WithUnits(rows.front());
  for (const auto& [key, value] : first.items()) {
    if (key != "error") columns.push_back(key);
  }
  Listing listing(columns);
  std::string errors;
  for (const Json& row : rows) {
    const Json shown = WithUnits(row);
    std::vector<Json> cells;
    for (const std::string& column : columns) cells.push_back(shown[column]);
    if (!row["error"].is_null()) {
      errors += columns.front() + " " + TextOf(cells.front()) + ": " + TextOf(row["error"]) + "\n";
    }
    listing.Add(std::move(cells));
  }
  std::cout << '\n';
  PrintHeading(heading);
  Print(common, listing);
  if (!errors.empty()) std::cout << '\n' << errors;
}

void WarnOfUnavailable(const google::protobuf::RepeatedField<int32_t>& nodes) {
  if (nodes.empty()) return;
  std::cerr << "weir: the figures of tiered storage leave out these nodes, which did not respond: "
            << TextOf(ListOf(nodes)) << '\n';
}

Json UsageJson(const admin::v1::BucketUsage& usage) {
  return {
      {"put_requests", usage.put_requests()},         {"get_requests", usage.get_requests()},
      {"list_requests", usage.list_requests()},       {"delete_requests", usage.delete_requests()},
      {"failed_requests", usage.failed_requests()},   {"uploaded_bytes", usage.uploaded_bytes()},
      {"downloaded_bytes", usage.downloaded_bytes()}, {"cache_hits", usage.cache_hits()},
      {"cache_misses", usage.cache_misses()}};
}

Json DamagedRangesJson(const TopicTiering::Partition& partition) {
  Json ranges = Json::array();
  for (const TopicTiering::OffsetRange& range : partition.damaged_ranges()) {
    ranges.push_back({{"start", range.start_offset()}, {"end", range.end_offset()}});
  }
  return ranges;
}

void PrintDamagedRanges(const Common& common, const TopicTiering& tiering) {
  Listing listing({"partition", "start", "end"});
  for (const TopicTiering::Partition& partition : tiering.partitions()) {
    for (const TopicTiering::OffsetRange& range : partition.damaged_ranges()) {
      listing.Add({partition.partition(), range.start_offset(), range.end_offset()});
    }
  }
  if (listing.size() == 0) return;
  std::cout << '\n';
  PrintHeading("DAMAGED OFFSETS");
  Print(common, listing);
  std::cout << "\nConsumers may wait at these offsets. weir cluster health says what to do.\n";
}

Json DamagedCount(const Bucket& bucket) {
  return FigureOf(bucket, "damaged_object_count", bucket.damaged_object_count());
}

Json PartitionTieringJson(const TopicTiering::Partition& partition) {
  return {{"partition", partition.partition()},
          {"remote_start", KnownFigure(partition.remote_start_offset())},
          {"remote_end", KnownFigure(partition.remote_end_offset())},
          {"local_start", KnownFigure(partition.local_start_offset())},
          {"high_watermark", KnownFigure(partition.high_watermark())},
          {"remote_bytes", partition.remote_bytes()},
          {"local_bytes", KnownFigure(partition.local_bytes())},
          {"upload_lag_bytes", KnownFigure(partition.upload_lag_bytes())},
          {"upload_lag_ms", KnownFigure(partition.upload_lag_ms())},
          {"download_lag", partition.download_lag_offsets()},
          {"damaged_ranges", DamagedRangesJson(partition)},
          {"error", TextOrNull(partition.error())}};
}

Json ScrubJson(const Bucket::Scrub& scrub) {
  return {{"running", scrub.running()},
          {"started", TimeOrNull(scrub.started_at_ms())},
          {"last_completed", TimeOrNull(scrub.completed_at_ms())},
          {"checked_objects", scrub.checked_objects()},
          {"checked_bytes", scrub.checked_bytes()},
          {"error", TextOrNull(scrub.error())}};
}

const char* StatusOf(const Bucket::DamagedObject& object) {
  if (object.unreadable()) return "UNREADABLE";
  return object.missing() ? "MISSING" : "CORRUPT";
}

Json DamagedObjectsJson(const Bucket& bucket) {
  Json objects = Json::array();
  for (const Bucket::DamagedObject& object : bucket.damaged_objects()) {
    objects.push_back({{"key", object.key()},
                       {"topic", object.topic()},
                       {"partition", object.partition()},
                       {"start", object.start_offset()},
                       {"end", object.end_offset()},
                       {"status", StatusOf(object)},
                       {"error", object.error()}});
  }
  return objects;
}

void PrintDamagedObjects(const Common& common, const Bucket& bucket) {
  if (bucket.damaged_objects().empty()) return;
  Listing listing({"topic", "partition", "start", "end", "status", "key", "error"});
  listing.OnlyIfWide({"error"});
  for (const Json& row : DamagedObjectsJson(bucket)) {
    listing.Add({row["topic"], row["partition"], row["start"], row["end"], row["status"],
                 row["key"], row["error"]});
  }
  std::cout << '\n';
  PrintHeading("DAMAGED OBJECTS");
  Print(common, listing);
}

Json NodeStatesJson(const Bucket& bucket) {
  Json nodes = Json::array();
  for (const Bucket::NodeState& node : bucket.nodes()) {
    const bool is_checked = node.claim() != Bucket::CLAIM_UNSPECIFIED;
    nodes.push_back(
        {{"node", node.node_id()},
         {"location", TextOrNull(node.location())},
         {"claim", is_checked ? Json(WithoutEnumPrefix(Bucket::Claim_Name(node.claim()))) : Json()},
         {"error", TextOrNull(node.error())}});
  }
  return nodes;
}

}  // namespace

Json TopicTieringJson(const TopicTiering& tiering) {
  Json partitions = Json::array();
  for (const auto& each : tiering.partitions()) partitions.push_back(PartitionTieringJson(each));
  return {{"state", WithoutEnumPrefix(TopicTiering::State_Name(tiering.state()))},
          {"remote_bytes", tiering.remote_bytes()},
          {"local_bytes", tiering.local_bytes()},
          {"upload_lag_bytes", tiering.upload_lag_bytes()},
          {"upload_lag_ms", tiering.upload_lag_ms()},
          {"usage", UsageJson(tiering.usage())},
          {"partitions", partitions},
          {"unavailable_nodes", ListOf(tiering.unavailable_nodes())}};
}

void PrintTopicTiering(const Common& common, const TopicTiering& tiering) {
  Json object = TopicTieringJson(tiering);
  object.update(UsageJson(tiering.usage()));
  PrintSheetSection(common, "TIERED STORAGE", object);
  if (tiering.state() != TopicTiering::STATE_TURNING_OFF) {
    for (Json& partition : object["partitions"]) partition.erase("download_lag");
  }
  PrintTableSection(common, "TIERED PARTITIONS", object["partitions"]);
  PrintDamagedRanges(common, tiering);
  WarnOfUnavailable(tiering.unavailable_nodes());
}

void PrintBucket(const Common& common, const Bucket& bucket) {
  const Bucket::Maintenance& maintenance = bucket.maintenance();
  const Json object = {
      {"remote_bytes", bucket.remote_bytes()},
      {"tiered_partitions", bucket.partition_count()},
      {"restoring", bucket.restoring()},
      {"maintenance_node", bucket.has_maintenance() ? Json(maintenance.node_id()) : Json()},
      {"last_backup", TimeOrNull(maintenance.backed_up_at_ms())},
      {"backup_error", TextOrNull(maintenance.backup_error())},
      {"last_sweep", TimeOrNull(maintenance.swept_at_ms())},
      {"sweep_error", TextOrNull(maintenance.sweep_error())},
      {"damaged_object_count", DamagedCount(bucket)},
      {"nodes", NodeStatesJson(bucket)},
      {"unavailable_nodes", ListOf(bucket.unavailable_nodes())},
      {"scrub", ScrubJson(maintenance.scrub())},
      {"usage", UsageJson(bucket.usage())},
      {"damaged_objects", DamagedObjectsJson(bucket)}};
  if (common.for_programs()) return PrintObject(common, object);
  PrintObject(common, WithUnits(object));
  PrintTableSection(common, "NODES", object["nodes"]);
  PrintSheetSection(common, "SCRUB", object["scrub"]);
  PrintSheetSection(common, "USAGE SINCE THE NODES STARTED", object["usage"]);
  PrintDamagedObjects(common, bucket);
  WarnOfUnavailable(bucket.unavailable_nodes());
}

void PrintScrub(const Common& common, const Bucket& bucket) {
  Json object = {{"node", bucket.maintenance().node_id()}};
  object.update(ScrubJson(bucket.maintenance().scrub()));
  object["damaged_object_count"] = DamagedCount(bucket);
  object["damaged_objects"] = DamagedObjectsJson(bucket);
  if (common.for_programs()) return PrintObject(common, object);
  PrintObject(common, WithUnits(object));
  PrintDamagedObjects(common, bucket);
}

}  // namespace weir::cli
