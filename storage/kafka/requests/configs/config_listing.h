// SPDX-License-Identifier: Apache-2.0
// Configs as DescribeConfigs tells them: under Kafka's names, with their types, and where each
// value comes from. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error_code.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/image.h"
#include "storage/kafka/requests/configs/config_resource.h"
#include "storage/kafka/schema/describe_configs.h"

namespace weir::kafka {

class ConfigListing {
 public:
  using Config = DescribeConfigsResponse::Config;

  // What it lists points into it and into both, which outlive it.
  ConfigListing(const metadata::Image& image, const DescribeConfigsRequest& request);

  // INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION: there is no such thing.
  Answer<std::vector<Config>> Of(const DescribeConfigsRequest::Resource& resource);

 private:
  using Values = std::map<std::string_view, std::string_view>;
  using Source = ConfigSource;
  // What one resource has of its own.
  struct Own {
    Values values;
    Source source = Source::kTopic;
  };

  Values ValuesOf(metadata::ConfigScope scope, const std::string& resource) const;
  std::vector<Config> OfTopic(const metadata::Topic& topic);
  std::vector<Config> OfGroup(const std::string& group);
  std::vector<Config> OfSubscription(const std::string& subscription);
  Answer<std::vector<Config>> OfNode(std::string_view name);
  std::vector<Config> OfCluster(const DescribeConfigsRequest::Resource& resource);
  // Under all names that a node has for what can be set.
  std::vector<Config> Settable(const Own& own);
  std::vector<Config> Fixed(const metadata::Node& node);

  Config Describe(const metadata::ConfigDefinition& definition, std::string_view name,
                  const Own& own);
  std::string_view Keep(std::string text) { return kept_.emplace_back(std::move(text)); }

  const metadata::Image& image_;
  const DescribeConfigsRequest& request_;
  const Values of_cluster_;
  std::deque<std::string> kept_;
};

}  // namespace weir::kafka
