// One call of LogsService.Export, from its metadata to its status.
#pragma once

// clang-format off
#include "platform/base/mutex.h"  // Before gRPC: Abseil has macros of the same names.
// clang-format on

#include <grpcpp/generic/async_generic_service.h>

#include <atomic>
#include <chrono>
#include <cstddef>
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
  std::atomic<std::size_t> open{0};
  std::atomic<std::size_t> arriving{0};  // Calls whose request is being read.
};

// Deletes itself when the call is over.
grpc::ServerGenericBidiReactor* begin_grpc_call(grpc::GenericCallbackServerContext& context,
                                                GrpcCalls& calls);

}  // namespace lynxdb::server
