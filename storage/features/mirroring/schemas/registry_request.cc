// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/schemas/registry_request.h"

#include <utility>

#include "common/base/strings.h"
#include "common/host/outbound.h"
#include "common/http/url.h"
#include "common/metadata/config_definition.h"
#include "common/schema/import/source_documents.h"

namespace weir::mirror {

host::Task<Answer<std::string>> GetFromRegistry(host::Host host, admin::v1::MirrorSource source,
                                                admin::v1::MirrorSecrets secrets,
                                                std::string route) {
  const auto url = http::ParseBaseUrl(source.schema_registry_url());
  if (!url) {
    co_return Refuse(
        ErrorCode::kInvalidRequest,
        "write the schema registry's URL as https://HOST[:PORT][/PATH] or with http://");
  }
  host::OutboundRequest request{.url = url->ToString() + route,
                                .tls = {source.http_ca_pem()},
                                .response_bytes_max = schema::kSourceResponseBytesMax};
  if (!source.schema_registry_user().empty()) {
    const std::string login =
        source.schema_registry_user() + ":" + secrets.schema_registry_password();
    request.headers.push_back("Authorization: Basic " + EncodeBase64(login));
  }
  auto response = co_await host::Await<Result<host::OutboundResponse>>(
      [&](auto done) { host.outbound->Send(std::move(request), std::move(done)); });
  if (!response) {
    co_return Refuse(ErrorCode::kNetworkException,
                     "cannot read the source's schema registry: " + response.error().message);
  }
  if (response->status != 200) co_return std::unexpected(schema::RefusalOfStatus(response->status));
  co_return std::move(response->body);
}

host::Task<Answer<void>> ProbeRegistry(host::Host host, admin::v1::MirrorSource source,
                                       admin::v1::MirrorSecrets secrets) {
  const auto subjects =
      co_await GetFromRegistry(host, std::move(source), std::move(secrets), "subjects");
  if (!subjects) co_return std::unexpected(subjects.error());
  if (Trimmed(*subjects).starts_with('[')) co_return Answer<void>();
  co_return Refuse(ErrorCode::kCorruptMessage,
                   "what responds at the registry's URL does not list subjects");
}

}  // namespace weir::mirror
