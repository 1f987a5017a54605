// SPDX-License-Identifier: Apache-2.0
// What support asks for first, as files. No call that returns records is made, and all that is put
// in is redacted. What cannot be had is named, and keeps nothing else out.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/debug/survey.h"

namespace weir::cli {

class Bundle {
 public:
  host::Task<void> Collect(Survey survey);
  // The end of a file of this machine.
  Result<void> AddLogFile(const std::string& path);
  // As .tar.gz, with a summary.
  std::string Pack(const std::string& folder, WallTime now);

  size_t file_count() const { return files_.size(); }
  const std::vector<std::string>& missing() const { return missing_; }

 private:
  // Each says whether it got all that it asked for.
  using Errand = host::Task<bool>;

  void Put(const std::string& path, Json value);
  bool Miss(const std::string& what, const client::Failure& failure);
  Errand AddProcess(const Survey& survey, Surveyed each);
  std::vector<Errand> Overviews(Cluster& cluster);
  template <class Response, class Request>
  Errand AddAnswer(Cluster& cluster, std::string name, std::string method, Request request);
  template <class Response, class Request>
  Errand AddDetails(Cluster& cluster, std::string name, std::string method,
                    std::vector<std::string> of);
  std::vector<std::string> NamesIn(const std::string& list, const std::string& prefix = "");

  std::map<std::string, Json> answers_;
  std::map<std::string, std::string> files_;
  std::vector<std::string> missing_;
};

}  // namespace weir::cli
