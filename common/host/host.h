// SPDX-License-Identifier: Apache-2.0
// The world as one strand of one process sees it: a few small seams, none of which
// blocks.
#pragma once

#include "common/host/clock.h"
#include "common/host/disk.h"
#include "common/host/network.h"
#include "common/host/random.h"
#include "common/host/sockets.h"
#include "common/host/strand.h"
#include "common/host/work.h"

namespace weir::host {

class ObjectStore;
class Outbound;
class Tls;

// References to what the process owns; all outlive whoever is handed a Host.
struct Host {
  Clock& clock;
  Strand& strand;
  Disk& disk;
  Network& network;
  Random& random;
  Work& work;
  // Null where nobody speaks a protocol of its own.
  Sockets* sockets = nullptr;
  // Null in a process without certificates.
  Tls* tls = nullptr;
  // Null in a process without a bucket.
  ObjectStore* objects = nullptr;
  // Null in a process that connects to no other cluster.
  Outbound* outbound = nullptr;
};

}  // namespace weir::host
