// SPDX-License-Identifier: Apache-2.0
// What the race detector is told: the system's gRPC, RocksDB, glog and librdkafka are not compiled
// with it, so that it does not see all of their locks, and none of their atomics. Libraries only,
// nothing of ours. A part of gRPC lies in its headers, and so in our binaries: only its name tells
// it, which takes a symbolizer.
#if __has_feature(thread_sanitizer)

extern "C" const char* __tsan_default_suppressions();

extern "C" const char* __tsan_default_suppressions() {
  return "race:^grpc::\n"
         "race:libgrpc\n"
         "race:libgpr\n"
         "race:libupb\n"
         "race:libabsl\n"
         "race:libprotobuf\n"
         "race:librocksdb\n"
         "race:libglog\n"
         "race:librdkafka\n"
         "mutex:libgrpc\n"
         "deadlock:libgrpc\n"
         // gRPC joins its own threads in the background, and a process may exit before that.
         "thread:libgpr\n";
}

#endif
