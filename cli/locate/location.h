// SPDX-License-Identifier: Apache-2.0
// Where a storage node's pod stands, and where clients outside of Kubernetes find it: the settings
// that follow from its machine's Node and from its own Service.
#pragma once

#include <functional>
#include <string>

#include "common/base/error.h"

namespace weir::locate {

struct Pod {
  std::string name;
  std::string name_space;
  std::string ip;
  std::string machine;
};

struct Question {
  Pod pod;
  // Empty: no rack is asked for.
  std::string rack_label;
  // Empty: there is no listener for clients outside.
  std::string outside_service;
  // Empty: the address that Kubernetes knows.
  std::string outside_host;
  // The other listeners, as --advertise_kafka names them. Empty: "kafka" at the pod's address.
  std::string inside_listeners = {};
};

// The JSON of the object at a path of the API server.
using ReadObject = std::function<Result<std::string>(const std::string& path)>;

// Lines for the storage node's --config.
Result<std::string> Locate(const Question& question, const ReadObject& read);

}  // namespace weir::locate
