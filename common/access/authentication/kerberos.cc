// SPDX-License-Identifier: Apache-2.0
#include "common/access/authentication/kerberos.h"

#include <gssapi/gssapi.h>
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <krb5.h>

#include <cstdint>
#include <string_view>
#include <type_traits>
#include <utility>

#include "common/security/sasl/principal.h"

namespace weir::access {
namespace {

// RFC 4752, section 3.3: no security layer, and therefore a buffer size of zero.
constexpr std::string_view kNoSecurityLayer("\1\0\0\0", 4);

// What the library has allocated, and its function to release that.
template <class T, OM_uint32 (*Release)(OM_uint32*, T*)>
struct GssOwned {
  GssOwned() = default;
  GssOwned(const GssOwned&) = delete;
  GssOwned& operator=(const GssOwned&) = delete;
  ~GssOwned() {
    OM_uint32 minor = 0;
    Release(&minor, &value);
  }

  T value{};
};

OM_uint32 DeleteSecurityContext(OM_uint32* minor, gss_ctx_id_t* handle) {
  return gss_delete_sec_context(minor, handle, GSS_C_NO_BUFFER);
}

using GssBuffer = GssOwned<gss_buffer_desc, gss_release_buffer>;
using GssName = GssOwned<gss_name_t, gss_release_name>;

std::string TextOf(const GssBuffer& buffer) {
  if (buffer.value.length == 0) return "";
  return {static_cast<const char*>(buffer.value.value), buffer.value.length};
}

// The library takes even its inputs as mutable.
gss_buffer_desc InputOf(std::string& bytes) { return {bytes.size(), bytes.data()}; }

// It can quote a name that the peer chose.
std::string CauseOf(OM_uint32 major, OM_uint32 minor) {
  const bool is_specific = minor != 0 && GSS_ROUTINE_ERROR(major) == GSS_S_FAILURE;
  OM_uint32 ignored = 0;
  OM_uint32 position = 0;
  GssBuffer text;
  gss_display_status(&ignored, is_specific ? minor : major,
                     is_specific ? GSS_C_MECH_CODE : GSS_C_GSS_CODE, GSS_C_NO_OID, &position,
                     &text.value);
  return security::QuotedForLog(TextOf(text));
}

std::unexpected<Refusal> RejectTicket(OM_uint32 major, OM_uint32 minor) {
  return security::RejectLogin("Kerberos reports " + CauseOf(major, minor));
}

class MitAcceptor final : public KerberosAcceptor {
 public:
  explicit MitAcceptor(security::KerberosSettings settings) : settings_(std::move(settings)) {}

  Answer<Step> Accept(std::string_view token) override {
    switch (std::exchange(awaited_, Awaited::kNothing)) {
      case Awaited::kTicket:
        return AcceptTicket(std::string(token));
      case Awaited::kAcknowledgement:
        return OfferSecurityLayer();
      case Awaited::kSecurityLayer:
        return AcceptSecurityLayer(std::string(token));
      case Awaited::kNothing:
        break;
    }
    return security::RejectLogin("the GSSAPI exchange is over");
  }

 private:
  enum class Awaited : uint8_t { kTicket, kAcknowledgement, kSecurityLayer, kNothing };

  // A service name without a host matches every host's key of that service in the keytab.
  Answer<void> AcquireKeys() {
    OM_uint32 minor = 0;
    GssName service;
    gss_buffer_desc name = InputOf(settings_.service_name);
    OM_uint32 major = gss_import_name(&minor, &name, GSS_C_NT_HOSTBASED_SERVICE, &service.value);
    gss_key_value_element_desc keytab{"keytab", settings_.keytab.c_str()};
    const gss_key_value_set_desc store{1, &keytab};
    gss_OID_set_desc mechanisms{1, gss_mech_krb5};
    if (major == GSS_S_COMPLETE) {
      major = gss_acquire_cred_from(&minor, service.value, GSS_C_INDEFINITE, &mechanisms,
                                    GSS_C_ACCEPT, &store, &keys_.value, nullptr, nullptr);
    }
    if (major == GSS_S_COMPLETE) return {};
    return Refuse(ErrorCode::kBrokerNotAvailable,
                  "--kerberos_keytab cannot be used: " + CauseOf(major, minor));
  }

  Answer<Step> AcceptTicket(std::string token) {
    RETURN_IF_ERROR(AcquireKeys());
    OM_uint32 minor = 0;
    OM_uint32 flags = 0;
    gss_buffer_desc input = InputOf(token);
    GssName client;
    GssBuffer reply;
    OM_uint32 major = gss_accept_sec_context(&minor, &session_.value, keys_.value, &input,
                                             GSS_C_NO_CHANNEL_BINDINGS, &client.value, nullptr,
                                             &reply.value, &flags, nullptr, nullptr);
    // Kerberos needs one round here, so GSS_S_CONTINUE_NEEDED is a failure too.
    if (major != GSS_S_COMPLETE) return RejectTicket(major, minor);
    if ((flags & GSS_C_ANON_FLAG) != 0) return security::RejectLogin("the ticket is anonymous");
    GssBuffer name;
    major = gss_display_name(&minor, client.value, &name.value, nullptr);
    if (major != GSS_S_COMPLETE) return RejectTicket(major, minor);
    principal_ = TextOf(name);
    // Without mutual authentication there is no reply to acknowledge.
    if (reply.value.length == 0) return OfferSecurityLayer();
    awaited_ = Awaited::kAcknowledgement;
    return Step{.reply = TextOf(reply)};
  }

  Answer<Step> OfferSecurityLayer() {
    OM_uint32 minor = 0;
    std::string offer(kNoSecurityLayer);
    gss_buffer_desc input = InputOf(offer);
    GssBuffer wrapped;
    const OM_uint32 major = gss_wrap(&minor, session_.value, /*conf_req_flag=*/0, GSS_C_QOP_DEFAULT,
                                     &input, nullptr, &wrapped.value);
    if (major != GSS_S_COMPLETE) return RejectTicket(major, minor);
    awaited_ = Awaited::kSecurityLayer;
    return Step{.reply = TextOf(wrapped)};
  }

  // As in Kafka, the authorization id behind the choice is ignored: the ticket names the user.
  Answer<Step> AcceptSecurityLayer(std::string token) {
    OM_uint32 minor = 0;
    gss_buffer_desc input = InputOf(token);
    GssBuffer unwrapped;
    const OM_uint32 major =
        gss_unwrap(&minor, session_.value, &input, &unwrapped.value, nullptr, nullptr);
    if (major != GSS_S_COMPLETE) return RejectTicket(major, minor);
    const std::string choice = TextOf(unwrapped);
    if (choice.size() < kNoSecurityLayer.size() || choice[0] != kNoSecurityLayer[0]) {
      return security::RejectLogin("the client wants a GSSAPI security layer; use SASL_SSL");
    }
    return Step{.principal = principal_};
  }

  security::KerberosSettings settings_;
  Awaited awaited_ = Awaited::kTicket;
  GssOwned<gss_cred_id_t, gss_release_cred> keys_;
  GssOwned<gss_ctx_id_t, DeleteSecurityContext> session_;
  std::string principal_;
};

std::string KerberosError(krb5_context library, krb5_error_code code) {
  const char* message = krb5_get_error_message(library, code);
  std::string text = message;
  krb5_free_error_message(library, message);
  return text;
}

// The realm of the keytab's first key for SERVICE/HOST.
Result<std::string> RealmOfService(krb5_context library, krb5_keytab keytab,
                                   const std::string& service) {
  krb5_kt_cursor cursor = nullptr;
  if (const krb5_error_code code = krb5_kt_start_seq_get(library, keytab, &cursor)) {
    return Fail(Error::Kind::kInvalid, KerberosError(library, code));
  }
  std::string realm;
  krb5_keytab_entry entry{};
  while (realm.empty() && krb5_kt_next_entry(library, keytab, &entry, &cursor) == 0) {
    const krb5_principal_data& name = *entry.principal;
    if (name.length == 2 && std::string_view(name.data->data, name.data->length) == service) {
      realm.assign(name.realm.data, name.realm.length);
    }
    krb5_free_keytab_entry_contents(library, &entry);
  }
  krb5_kt_end_seq_get(library, keytab, &cursor);
  if (!realm.empty()) return realm;
  return Fail(Error::Kind::kInvalid, "it has no key for " + service +
                                         "/HOST@REALM; add one with kadmin's ktadd, or change "
                                         "--kerberos_service_name");
}

}  // namespace

Result<std::string> CheckKeytab(const security::KerberosSettings& settings) {
  krb5_context library = nullptr;
  if (const krb5_error_code code = krb5_init_context(&library)) {
    return Fail(Error::Kind::kInvalid, "krb5.conf cannot be used: " + KerberosError(nullptr, code));
  }
  const std::unique_ptr<std::remove_pointer_t<krb5_context>, decltype(&krb5_free_context)> owned(
      library, krb5_free_context);
  const std::string flag = "--kerberos_keytab=" + settings.keytab;
  krb5_keytab keytab = nullptr;
  if (const krb5_error_code code = krb5_kt_resolve(library, settings.keytab.c_str(), &keytab)) {
    return Fail(Error::Kind::kInvalid, flag + ": " + KerberosError(library, code));
  }
  auto realm = RealmOfService(library, keytab, settings.service_name);
  krb5_kt_close(library, keytab);
  if (!realm) return std::unexpected(realm.error().While(flag));
  if (char* configured = nullptr; krb5_get_default_realm(library, &configured) == 0) {
    realm = configured;
    krb5_free_default_realm(library, configured);
  }
  return realm;
}

std::unique_ptr<KerberosAcceptor> NewMitAcceptor(security::KerberosSettings settings) {
  return std::make_unique<MitAcceptor>(std::move(settings));
}

}  // namespace weir::access
