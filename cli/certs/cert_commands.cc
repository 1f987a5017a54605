// SPDX-License-Identifier: Apache-2.0
#include <charconv>
#include <iostream>
#include <memory>

#include "cli/certs/certificate_directory.h"
#include "cli/certs/commands.h"
#include "cli/dev/processes/dev_words.h"
#include "cli/words/moment.h"
#include "common/flags/values.h"
#include "common/host/posix/system_clock.h"

namespace weir::cli {
namespace {

constexpr char kDefaultDirectory[] = "weir-certs";
constexpr int kDaysMax = 36500;

struct CertOptions {
  std::string directory = kDefaultDirectory;
  std::string cluster;
  int authority_days = kAuthorityDays;
  int days = kCertificateDays;
  std::string kind;
  std::string name;
  std::vector<std::string> hosts;
  std::string file;
  std::vector<std::string> revoked_files;

  CertificateDirectory Open() const { return {directory, host::SystemClock().WallNow()}; }
};

int Report(const Error& error) {
  return Complain(error.message, error.kind == Error::Kind::kInvalid ? kUsage : kFailed);
}

// `separator` is "-" for the options of `weir`, and "_" for the flags of the services.
std::string TlsFlags(const CertificateDirectory& directory, const std::string& name,
                     const std::string& separator) {
  const std::string flag = "--tls" + separator;
  return flag + "ca=" + ShellWord(directory.CertificatePath(kAuthorityName)) + " " + flag +
         "cert=" + ShellWord(directory.CertificatePath(name)) + " " + flag +
         "key=" + ShellWord(directory.KeyPath(name));
}

int PrintFiles(const Common& common, const CertificateDirectory& directory,
               const std::vector<std::string>& names) {
  Listing listing({"name", "certificate", "key", "expires", "hosts"});
  for (const std::string& name : names) {
    const auto described = DescribeFile(directory.CertificatePath(name));
    if (!described) return Report(described.error());
    listing.Add({name, directory.CertificatePath(name), directory.KeyPath(name),
                 FormatMoment(described->front().validity.not_after), described->front().hosts});
  }
  Print(common, listing);
  std::cout.flush();
  return kOk;
}

int Init(const Common& common, const CertOptions& options) {
  const CertificateDirectory directory = options.Open();
  auto created = directory.CreateAuthority(options.cluster.empty() ? "weir" : options.cluster,
                                           options.authority_days);
  if (created) created = directory.IssueUser(kAdminUser, kCertificateDays);
  if (!created) return Report(created.error());
  const int code = PrintFiles(common, directory, {kAuthorityName, kAdminUser});
  const std::string where =
      options.directory == kDefaultDirectory ? "" : " --dir " + ShellWord(options.directory);
  std::cerr << "\nKeep ca.key off the cluster's machines: whoever has it can become any user.\n"
            << "Next, issue a certificate for each process:\n"
            << "  weir cert issue controller 1 --host HOST" << where << "\n"
            << "  weir cert issue node 1 --host HOST" << where << "\n"
            << "To manage the cluster as admin, give weir:\n  "
            << TlsFlags(directory, kAdminUser, "-") << '\n';
  return code;
}

int IssueForUser(const Common& common, const CertOptions& options) {
  if (!options.hosts.empty() || !options.cluster.empty()) {
    return Complain("--host and --cluster are for nodes and controllers, not for users", kUsage);
  }
  const CertificateDirectory directory = options.Open();
  const auto issued = directory.IssueUser(options.name, options.days);
  if (!issued) return Report(issued.error());
  const int code = PrintFiles(common, directory, {options.name});
  std::cerr << "\nTo act as User:" << options.name << ", give weir:\n  "
            << TlsFlags(directory, options.name, "-") << '\n';
  return code;
}

Result<security::ProcessIdentity> ProcessOf(const CertOptions& options) {
  using security::ProcessRole;
  security::ProcessIdentity process{
      .cluster = options.cluster,
      .role = options.kind == "node" ? ProcessRole::kNode : ProcessRole::kController};
  if (options.name == "any") return process;
  const char* end = options.name.data() + options.name.size();
  const auto parsed = std::from_chars(options.name.data(), end, process.id.emplace());
  if (parsed.ec == std::errc() && parsed.ptr == end && *process.id >= 0) return process;
  return Fail(Error::Kind::kInvalid, flags::Printable(options.name) + " is not an id: write the " +
                                         options.kind + "'s --id, or any");
}

int IssueForProcess(const Common& common, const CertOptions& options) {
  const auto process = ProcessOf(options);
  if (!process) return Report(process.error());
  const CertificateDirectory directory = options.Open();
  const auto issued = directory.IssueProcess(*process, options.hosts, options.days);
  if (!issued) return Report(issued.error());
  const std::string name = FileNameOf(*process);
  const int code = PrintFiles(common, directory, {name});
  const bool is_node = process->role == security::ProcessRole::kNode;
  std::cerr << "\nCopy both files and ca.crt to its machine. A running process reloads them. Start "
            << "a new one with:\n  " << TlsFlags(directory, name, "_")
            << "\n  --authorization=enforce --super_users=User:admin"
            << " --ssl_principal_mapping_rules=" << ShellWord(kPrincipalMappingRules) << '\n'
            << (is_node ? "  --listener_security=kafka=SASL_SSL,client=SASL_SSL\n" : "");
  return code;
}

int Revoke(const CertOptions& options) {
  const CertificateDirectory directory = options.Open();
  if (const auto revoked = directory.Revoke(options.revoked_files); !revoked)
    return Report(revoked.error());
  const std::string path = directory.RevocationListPath();
  std::cout << "Wrote " << path << ".\n" << std::flush;
  std::cerr << "Copy it to the machine of every process. A process reloads it if it was started "
               "with:\n  --tls_crl="
            << ShellWord(path) << '\n';
  return kOk;
}

const char* StateAt(WallTime now, const host::Validity& validity) {
  if (now < validity.not_before) return "not yet valid";
  return now < validity.not_after ? "valid" : "expired";
}

const char* KindOf(const host::CertificateDescription& certificate) {
  if (certificate.is_authority) return "authority";
  if (certificate.process) return "process";
  return certificate.hosts.empty() ? "user" : "server";
}

int Show(const Common& common, const CertOptions& options) {
  const auto described = DescribeFile(options.file);
  if (!described) return Complain(described.error().message);
  const WallTime now = host::SystemClock().WallNow();
  Json all = Json::array();
  for (const host::CertificateDescription& each : *described) {
    all.push_back({{"kind", KindOf(each)},
                   {"subject", each.subject},
                   {"issuer", each.issuer},
                   {"cluster", each.cluster.empty() ? Json() : Json(each.cluster)},
                   {"uris", each.uris},
                   {"hosts", each.hosts},
                   {"valid_from", FormatMoment(each.validity.not_before)},
                   {"expires", FormatMoment(each.validity.not_after)},
                   {"state", StateAt(now, each.validity)},
                   {"fingerprint", each.fingerprint}});
  }
  if (common.for_programs()) {
    PrintObject(common, all);
    return kOk;
  }
  for (size_t i = 0; i < all.size(); ++i) {
    if (i > 0) std::cout << '\n';
    PrintObject(common, all[i]);
  }
  return kOk;
}

void AddDirectory(CLI::App* verb, CertOptions& options) {
  verb->add_option("--dir", options.directory, "The directory of the authority")
      ->check(NotEmpty())
      ->capture_default_str();
}

void AddInit(CLI::App* noun, Invocation& invocation, std::shared_ptr<CertOptions> options) {
  CLI::App* init =
      noun->add_subcommand("init", "Create a certificate authority and a certificate for admin");
  AddDirectory(init, *options);
  init->add_option("--cluster", options->cluster, "The cluster's name in process certificates")
      ->check(NotEmpty())
      ->default_str("weir");
  init->add_option("--days", options->authority_days, "How long the authority is valid")
      ->check(CLI::Range(1, kDaysMax))
      ->capture_default_str();
  init->footer(
      "Writes ca.crt, ca.key, admin.crt and admin.key. An existing authority is never replaced.\n"
      "Examples:\n  weir cert init\n  weir cert init --dir prod-certs --cluster prod");
  AddFormat(init, invocation);
  OnNamed(init, invocation, [options](const Common& common) { return Init(common, *options); });
}

void AddIssue(CLI::App* noun, Invocation& invocation, std::shared_ptr<CertOptions> options) {
  CLI::App* issue =
      noun->add_subcommand("issue", "Issue or renew the certificate of a process or a user");
  issue->add_option("KIND", options->kind, "Whom it is for")
      ->required()
      ->check(CLI::IsMember({"node", "controller", "user"}));
  issue
      ->add_option("NAME", options->name,
                   "A process's id, 'any' for all processes of that role, or a user's name")
      ->required();
  issue->add_option("--host", options->hosts, "The process's DNS names and IP addresses")
      ->delimiter(',');
  AddDirectory(issue, *options);
  issue->add_option("--days", options->days, "How long it is valid")
      ->check(CLI::Range(1, kDaysMax))
      ->capture_default_str();
  issue->add_option(
      "--cluster", options->cluster,
      "The cluster's name; needed only if weir cert init did not create the authority");
  issue->footer(
      "Writes node-ID.crt, controller-ID.crt or NAME.crt, and its .key. Run it again to renew:\n"
      "both files are replaced, and the hosts are kept unless --host is given.\n"
      "Examples:\n"
      "  weir cert issue node 1 --host node-1.example.com --host 10.0.0.1\n"
      "  weir cert issue controller any --host '*.controllers.example.com'\n"
      "  weir cert issue user alice --days 90");
  AddFormat(issue, invocation);
  OnNamed(issue, invocation, [options](const Common& common) {
    return options->kind == "user" ? IssueForUser(common, *options)
                                   : IssueForProcess(common, *options);
  });
}

void AddRevoke(CLI::App* noun, Invocation& invocation, std::shared_ptr<CertOptions> options) {
  CLI::App* revoke =
      noun->add_subcommand("revoke", "Add certificates to the revocation list ca.crl");
  revoke->add_option("FILE", options->revoked_files,
                     "The certificates; without any, an empty list is created if there is none");
  AddDirectory(revoke, *options);
  revoke->footer(
      "Revoke a certificate before you issue its successor, which replaces its file.\n"
      "Examples:\n  weir cert revoke weir-certs/alice.crt");
  OnNamed(revoke, invocation, [options](const Common&) { return Revoke(*options); });
}

}  // namespace

void AddCertCommands(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<CertOptions>();
  CLI::App* noun = app.add_subcommand("cert", "Create and inspect TLS certificates");
  noun->require_subcommand(1);
  AddInit(noun, invocation, options);
  AddIssue(noun, invocation, options);
  AddRevoke(noun, invocation, options);
  CLI::App* show =
      noun->add_subcommand("show", "Show whom a certificate names, and when it expires");
  show->add_option("FILE", options->file, "A PEM file with one or more certificates")->required();
  show->footer("Examples:\n  weir cert show weir-certs/node-1.crt");
  AddFormat(show, invocation);
  OnNamed(show, invocation, [options](const Common& common) { return Show(common, *options); });
}

}  // namespace weir::cli
