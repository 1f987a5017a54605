// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <iostream>
#include <map>

#include "cli/debug/survey.h"
#include "cli/generate/commands.h"
#include "cli/generate/embedded.h"
#include "cli/output/whole_file.h"
#include "cli/output/yaml.h"
#include "cli/words/quantity.h"
#include "common/input/bounded_read.h"

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

struct DashboardOptions {
  std::string name;
  std::string folder;
};

int WriteDashboards(const Common& common, const DashboardOptions& options) {
  Listing listing({"dashboard", "path"});
  for (const auto& [file, text] : Dashboards()) {
    const std::string name = fs::path(file).stem();
    if (!options.name.empty() && name != options.name) continue;
    if (options.folder.empty()) {
      if (!options.name.empty() || name == "overview") std::cout << text;
      continue;
    }
    const std::string path = fs::path(options.folder) / file;
    const auto there = input::ReadFile(path, input::kState);
    if (there ? *there != text : there.error().kind != Error::Kind::kNotFound) {
      const int code =
          Confirmed(common, path + " differs, and would be replaced", "Replace " + path + "?");
      if (code != kOk) return code;
    }
    if (auto written = WriteWholeFile(path, text, Readers::kAll); !written)
      return Complain(written.error().message);
    listing.Add({name, path});
  }
  if (listing.size() > 0) Print(common, listing);
  if (options.name.empty() && options.folder.empty())
    std::cerr << "That is the overview; --dir FOLDER writes all dashboards.\n";
  return kOk;
}

struct ScrapeOptions {
  // HTTP endpoints, by program.
  std::map<std::string, std::vector<std::string>> targets;
  std::string rules;
};

void PrintScraping(const ScrapeOptions& options) {
  Json config = {{"global", {{"scrape_interval", "15s"}, {"evaluation_interval", "15s"}}}};
  if (!options.rules.empty()) config["rule_files"].push_back(options.rules);
  for (const auto& [program, targets] : options.targets) {
    if (targets.empty()) continue;
    Json job = {{"job_name", "weir-" + program}};
    job["static_configs"][0]["targets"] = targets;
    config["scrape_configs"].push_back(job);
  }
  std::cout << YamlOf(config) << '\n';
}

// All or nothing: no alert would ever tell of a process that is left out.
host::Task<int> FindTargets(ScrapeOptions options, Survey survey) {
  int code = kOk;
  for (const Surveyed& each : survey.processes) {
    if (!each.process) {
      code = Complain(each.Trouble());
    } else if (each.process->http_endpoint().empty()) {
      code = Complain(each.name + " has no HTTP port: start it with --http_listen");
    } else {
      options.targets[each.process->program()].push_back(each.process->http_endpoint());
    }
  }
  if (code != kOk || survey.cluster == nullptr) {
    co_return Complain("not all HTTP ports are known; name them with --controllers and --nodes");
  }
  PrintScraping(options);
  co_return kOk;
}

int WriteScraping(const Common& common, const ScrapeOptions& options) {
  bool is_named = false;
  for (const auto& [program, targets] : options.targets) {
    for (const std::string& each : targets) {
      if (auto parsed = ParseEndpoints(each); !parsed)
        return Complain(parsed.error().message, kUsage);
      is_named = true;
    }
  }
  if (is_named) {
    PrintScraping(options);
    return kOk;
  }
  const int code = RunOnSurvey(common, std::bind_front(FindTargets, options));
  if (code == kUsage)
    std::cerr << "Without a cluster, name the HTTP ports: --controllers and --nodes.\n";
  return code;
}

void AddDashboards(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<DashboardOptions>();
  std::vector<std::string> names;
  for (const EmbeddedFile& each : Dashboards()) names.push_back(fs::path(each.name).stem());
  CLI::App* verb = noun->add_subcommand(
      "dashboards", "Print a Grafana dashboard, or write all of them to a directory");
  verb->alias("grafana-dashboard");
  verb->add_option("NAME", options->name, "The dashboard; default: the overview, or all with --dir")
      ->check(CLI::IsMember(names));
  verb->add_option("--dir", options->folder,
                   "The directory, which is created if it does not exist");
  verb->footer(
      "Examples:\n  weir generate dashboards --dir dashboards\n  weir generate dashboards node > "
      "node.json");
  AddYes(verb, invocation);
  OnNamed(verb, invocation,
          [options](const Common& common) { return WriteDashboards(common, *options); });
}

void AddScraping(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<ScrapeOptions>();
  CLI::App* verb = noun->add_subcommand("prometheus-config",
                                        "Print a prometheus.yml for the cluster's processes");
  verb->add_option(
          "--controllers", options->targets["controller"],
          "The controllers' HTTP addresses, host:port,...; used instead of asking the cluster")
      ->delimiter(',');
  verb->add_option(
          "--nodes", options->targets["storage"],
          "The storage nodes' HTTP addresses, host:port,...; used instead of asking the cluster")
      ->delimiter(',');
  verb->add_option("--rules", options->rules,
                   "Where Prometheus finds the file of weir generate alerts");
  verb->footer(
      "Examples:\n  weir generate prometheus-config --rules alerts.yaml > prometheus.yml\n"
      "  weir generate prometheus-config --controllers c1:9194 --nodes n1:9294,n2:9294");
  OnNamed(verb, invocation,
          [options](const Common& common) { return WriteScraping(common, *options); });
}

}  // namespace

void AddMonitoringCommands(CLI::App* generate_noun, Invocation& invocation) {
  AddDashboards(generate_noun, invocation);
  AddScraping(generate_noun, invocation);
  CLI::App* alerts = generate_noun->add_subcommand("alerts", "Alert rules for Prometheus");
  alerts->footer("Examples:\n  weir generate alerts > alerts.yaml");
  OnNamed(alerts, invocation, [](const Common&) {
    for (const EmbeddedFile& each : Alerts()) std::cout << each.text;
    return kOk;
  });
}

}  // namespace weir::cli
