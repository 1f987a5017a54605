// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <map>

#include "cli/generate/commands.h"
#include "cli/generate/completion.h"
#include "cli/generate/man_page.h"
#include "common/telemetry/build_version.h"

namespace weir::cli {
namespace {

Parameter ParameterOf(const CLI::Option& option) {
  Parameter parameter{.help = option.get_description(),
                      .default_value = option.get_default_str(),
                      .is_required = option.get_required(),
                      .repeats = option.get_expected_max() > 1};
  for (const std::string& name : option.get_snames()) parameter.names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) parameter.names.push_back("--" + name);
  // The parser tells of choices only within the name of a type: "TEXT:{a,b}".
  const std::string type = option.get_type_name();
  if (const size_t open = type.find('{'); open != std::string::npos) {
    parameter.choices = CLI::detail::split(type.substr(open + 1, type.find('}') - open - 1), ',');
  }
  if (parameter.names.empty()) {
    parameter.names = {option.get_name()};
  } else if (option.get_items_expected_max() > 0) {
    parameter.value = type.starts_with("TEXT") ? "TEXT" : "NUMBER";
  }
  return parameter;
}

CommandTree TreeOf(const CLI::App& app, const std::string& above = "") {
  CommandTree tree{.path = above + app.get_name(),
                   .names = app.get_aliases(),
                   .help = app.get_description(),
                   .footer = app.get_footer()};
  tree.names.insert(tree.names.begin(), app.get_name());
  for (const CLI::Option* option : app.get_options()) {
    if (option == app.get_help_ptr() && !above.empty()) continue;
    (option->nonpositional() ? tree.flags : tree.arguments).push_back(ParameterOf(*option));
  }
  for (const CLI::App* each : app.get_subcommands({}))
    tree.commands.push_back(TreeOf(*each, tree.path + " "));
  return tree;
}

void AddCompletion(const CLI::App& app, CLI::App* noun, Invocation& invocation) {
  static const std::map<std::string, std::string (*)(const CommandTree&)> kShells = {
      {"bash", BashCompletion}, {"fish", FishCompletion}, {"zsh", ZshCompletion}};
  auto shell = std::make_shared<std::string>();
  CLI::App* verb = noun->add_subcommand("completion", "Print a shell completion script");
  verb->add_option("SHELL", *shell, "Which shell")->required()->check(CLI::IsMember(kShells));
  verb->footer(
      "Examples:\n"
      "  source <(weir generate completion bash)\n"
      "  weir generate completion zsh > \"${fpath[1]}/_weir\"\n"
      "  weir generate completion fish > ~/.config/fish/completions/weir.fish");
  OnNamed(verb, invocation, [&app, shell](const Common&) {
    std::cout << kShells.at(*shell)(TreeOf(app));
    return kOk;
  });
}

}  // namespace

void AddGenerateCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun = app.add_subcommand(
      "generate", "Generate monitoring configuration, shell completion and the man page");
  noun->require_subcommand(1);
  AddMonitoringCommands(noun, invocation);
  AddCompletion(app, noun, invocation);
  CLI::App* man = noun->add_subcommand("man", "Print the man page for all commands");
  man->footer("Examples:\n  weir generate man | man -l -\n  weir generate man > weir.1");
  OnNamed(man, invocation, [&app](const Common&) {
    std::cout << ManPage(TreeOf(app), BuildVersion());
    return kOk;
  });
}

}  // namespace weir::cli
