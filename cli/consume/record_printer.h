// SPDX-License-Identifier: Apache-2.0
// Decodes, filters and prints the records that `weir consume` reads. One strand.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/consume/record_decoder.h"
#include "cli/lines/primitive_codec.h"
#include "cli/lines/record_format.h"
#include "common/pattern/rule_set.h"

namespace weir::cli {

struct PrintOptions {
  RecordFormat format;
  bool is_json = false;
  bool is_raw = false;
  bool has_iso_times = false;
  // The output has each value on a line, as `weir produce` would read it.
  bool is_line_per_value = false;
  const PrimitiveCodec* key_type = nullptr;
  const PrimitiveCodec* value_type = nullptr;
  // A record must contain the text, and match the pattern.
  std::string filter;
  std::optional<pattern::RuleSet> pattern;
  // -1: no limit.
  int64_t count = -1;
};

class RecordPrinter {
 public:
  RecordPrinter(Cluster& cluster, std::string topic, PrintOptions options);

  // Returns the offset after the last record that it has printed or filtered out. Nothing: the
  // output has failed.
  host::Task<std::optional<Offset>> Print(PartitionIndex partition,
                                          std::vector<client::ReadRecord> records);
  bool wants_more() const;

 private:
  void Add(PartitionIndex partition, const client::ReadRecord& record);
  std::optional<std::string> DecodePrimitive(const PrimitiveCodec& type,
                                             const std::optional<Bytes>& bytes);
  bool Selects(const client::ReadRecord& record, const DecodedTexts& json);
  void Flush();
  void WarnOnce(const std::string& warning);

  const std::string topic_;
  const PrintOptions options_;
  int64_t left_;
  std::optional<RecordDecoder> keys_;
  std::optional<RecordDecoder> values_;
  std::optional<pattern::Matcher> matcher_;
  std::string buffer_;
  std::set<std::string> warnings_;
};

}  // namespace weir::cli
