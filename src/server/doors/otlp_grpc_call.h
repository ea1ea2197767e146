// One call of LogsService.Export, from its metadata to its status.
#pragma once

// clang-format off
#include "platform/base/mutex.h"  // Before gRPC: Abseil has macros of the same names.
// clang-format on

#include <grpcpp/generic/async_generic_service.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "platform/base/ip_address.h"
#include "server/http/body_memory.h"
#include "server/http/front.h"

namespace lynxdb::server {

// What all calls share. It outlives them.
struct GrpcCalls {
  Front& front;
  BodyBudget& bodies;
  std::vector<base::IpNetwork> trusted_proxies;
  std::chrono::nanoseconds message_timeout;  // Until the request is there as a whole.
  std::size_t open_max = 0;
  std::size_t arriving_max = 0;
  std::int64_t arriving_bytes_max = 0;
  std::atomic<std::size_t> open{0};
  base::Mutex mutex{};
  // The calls whose request is being read, each with a way to ask its client to try again.
  std::map<const void*, std::function<void()>> arriving GUARDED_BY(mutex){};
  std::int64_t arriving_bytes GUARDED_BY(mutex) = 0;  // Received, and in no whole request yet.

  // gRPC checks the size of a request only once it has all of it. Before oversized ones can use up
  // its quota, this ends the arriving calls with a status that clients retry. Returns whether
  // calls are still arriving.
  bool count_received(std::uint64_t bytes);
};

// Deletes itself when the call is over.
grpc::ServerGenericBidiReactor* begin_grpc_call(grpc::GenericCallbackServerContext& context,
                                                GrpcCalls& calls);

}  // namespace lynxdb::server
