// SPDX-License-Identifier: Apache-2.0
// Protobuf has a thread-local variable that is aligned to 64 bytes. The tarball's loader lays out
// static TLS before it loads any library, and on arm64 aligns it only as the program itself asks.
namespace {

[[gnu::used, gnu::retain]] alignas(64) thread_local char aligned_as_protobuf_needs;

}  // namespace
