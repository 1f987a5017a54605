// SPDX-License-Identifier: Apache-2.0
#include "cli/tiering/restored_readers.h"

#include <iostream>
#include <string>

namespace weir::cli {
namespace {

using admin::v1::RestoredReader;

std::string ReaderKindOf(const RestoredReader& reader) {
  if (reader.kind() == RestoredReader::KIND_ROUTE) return "route";
  return reader.kind() == RestoredReader::KIND_QUEUE ? "queue" : "group";
}

void PrintReaderSection(const Common& common, const std::string& heading, const Listing& listing) {
  if (listing.size() == 0) return;
  std::cout << '\n';
  PrintHeading(heading);
  Print(common, listing);
}

}  // namespace

Json ReadersAsJson(const RestoredReaders& readers) {
  Listing listing({"kind", "name", "topic", "offsets", "finished_before_backup", "empty_topics"});
  for (const RestoredReader& each : readers) {
    listing.Add({ReaderKindOf(each), each.name(), each.topic(), each.offset_count(),
                 each.finished_count(), ListOf(each.empty_topics())});
  }
  return listing.ToJson();
}

void PrintRestoredReaders(const Common& common, const RestoredReaders& readers) {
  Listing running({"kind", "name", "topic", "offsets", "finished_before_backup"});
  Listing emptied({"kind", "name", "reads", "empty_topics"});
  for (const RestoredReader& each : readers) {
    if (each.offset_count() > 0) {
      running.Add({ReaderKindOf(each), each.name(), each.topic(), each.offset_count(),
                   each.finished_count()});
    }
    if (each.empty_topics().empty()) continue;
    emptied.Add({ReaderKindOf(each), each.name(), each.topic(), ListOf(each.empty_topics())});
  }
  PrintReaderSection(common, "GROUPS, QUEUES AND ROUTES THAT CAN PROCESS RECORDS AGAIN", running);
  PrintReaderSection(common, "GROUPS, QUEUES AND ROUTES WITH A TOPIC THAT COMES BACK EMPTY",
                     emptied);
}

}  // namespace weir::cli
