// SPDX-License-Identifier: Apache-2.0
// Reads a small document from a URL. It blocks, so no event loop may call it.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/base/time.h"
#include "common/http/url.h"

struct ssl_ctx_st;

namespace weir::host {

using Url = http::Url;

// An http or https URL, or a file's, which has only a scheme and a path. An error is kInvalid, with
// the forms that are accepted. It does not repeat `text`, which could hold a password.
Result<Url> ParseUrl(std::string_view text);

struct DownloadOptions {
  // A PEM file of the authorities to trust. Empty: the system's.
  std::string authority;
  size_t bytes_max = 0;
  Duration timeout{};
  // The form-encoded body of a POST. Empty: a GET.
  std::string form = {};
  // The Authorization header; may be empty.
  std::string authorization = {};
  // It limits connecting, and each read and write.
  Duration step_timeout = std::chrono::seconds(3);
  // For a POST whose body is empty.
  bool is_post = false;
  // Sends `form` with PUT instead.
  bool is_put = false;
  // Further ones, each as "Name: value".
  std::vector<std::string> headers = {};
  // If set, it replaces `authority`: it gives OpenSSL's context its authorities, and perhaps a
  // client certificate.
  std::function<bool(ssl_ctx_st*)> load_certificates = nullptr;
};

// kInvalid unless `path` is a PEM file with a certificate.
Result<void> CheckAuthorityFile(const std::string& path);

// An https server's certificate must name the host. Redirects are not followed.
Result<std::string> Download(const Url& url, const DownloadOptions& options,
                             const std::stop_token& stop = {});

}  // namespace weir::host
