// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/link/link.h"

#include <glog/logging.h>

#include <utility>

namespace weir::mirror {
namespace {

using admin::v1::MirrorSource;

std::string MechanismName(MirrorSource::Mechanism mechanism) {
  switch (mechanism) {
    case MirrorSource::MECHANISM_PLAIN:
      return "PLAIN";
    case MirrorSource::MECHANISM_SCRAM_SHA_256:
      return "SCRAM-SHA-256";
    case MirrorSource::MECHANISM_SCRAM_SHA_512:
      return "SCRAM-SHA-512";
    case MirrorSource::MECHANISM_OAUTHBEARER:
      return "OAUTHBEARER";
    default:
      return "";
  }
}

kafka::client::Config ClientConfigOf(const MirrorSource& source,
                                     const admin::v1::MirrorSecrets& secrets,
                                     std::string cluster_id) {
  kafka::client::Config config{
      .bootstrap_servers = {source.bootstrap_servers().begin(), source.bootstrap_servers().end()},
      .client_id = "weir-mirror",
      .cluster_id = std::move(cluster_id)};
  if (source.tls()) config.tls = {source.ca_pem(), source.certificate_pem(), secrets.private_key()};
  if (source.mechanism() != MirrorSource::MECHANISM_UNSPECIFIED) {
    config.login = {.mechanism = MechanismName(source.mechanism()),
                    .user = source.user(),
                    .password = secrets.password(),
                    .token_url = source.token_url(),
                    .token_scope = source.token_scope(),
                    .token_tls = {source.http_ca_pem()},
                    .extensions = source.sasl_extensions()};
  }
  return config;
}

}  // namespace

const metadata::Mirror* Link::mirror() const {
  const metadata::Mirror* found = core->image().mirrors.Find(name);
  return found != nullptr && found->created_in == created_in ? found : nullptr;
}

Link OpenLink(const storage::ShardCore& core, const metadata::Mirror& mirror) {
  admin::v1::MirrorSpec spec;
  admin::v1::MirrorSecrets secrets;
  if (!spec.ParseFromString(mirror.spec) || !secrets.ParseFromString(mirror.secrets)) {
    LOG(ERROR) << "the definition of mirror " << mirror.name << " cannot be decoded";
    spec.Clear();
  }
  Link link = OpenLink(core, std::move(spec), std::move(secrets), mirror.source_cluster_id);
  link.name = mirror.name;
  link.created_in = mirror.created_in;
  return link;
}

Link OpenLink(const storage::ShardCore& core, admin::v1::MirrorSpec spec,
              admin::v1::MirrorSecrets secrets, std::string cluster_id) {
  auto stated = spec.excluded_topics();
  // A source's topic of the same name must never replace this cluster's own audit log.
  const std::string& audit_topic = core.node->security().audit_topic;
  if (!audit_topic.empty()) spec.add_excluded_topics(audit_topic);
  kafka::client::Client client(core.host,
                               ClientConfigOf(spec.source(), secrets, std::move(cluster_id)));
  return {&core,
          "",
          LogIndex(),
          std::move(spec),
          std::move(secrets),
          std::move(client),
          std::move(stated)};
}

bool HasSameDefinition(const metadata::Mirror& a, const metadata::Mirror& b) {
  return a.created_in == b.created_in && a.spec == b.spec && a.secrets == b.secrets;
}

}  // namespace weir::mirror
