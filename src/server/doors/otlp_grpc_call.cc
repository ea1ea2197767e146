#include "server/doors/otlp_grpc_call.h"

#include <grpcpp/alarm.h>

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <utility>

#include "ingest/protocols/otlp/answers.h"
#include "platform/base/hash.h"
#include "platform/base/percent_encoding.h"
#include "server/doors/otlp_grpc.h"
#include "server/http/client_address.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kExportMethod =
    "/opentelemetry.proto.collector.logs.v1.LogsService/Export";

// Of "ipv4:10.0.0.7:4711" or "ipv6:%5B::1%5D:4711".
std::string address_of_peer(std::string_view peer) {
  peer.remove_prefix(peer.find(':') + 1);
  std::string address = base::percent_decode(peer.substr(0, peer.rfind(':')));
  std::erase_if(address, [](char c) { return c == '[' || c == ']'; });
  return address;
}

Request head_of_call(const grpc::CallbackServerContext& context, const GrpcCalls& calls) {
  // They would speak of the HTTP request that this stands for.
  constexpr std::array<std::string_view, 3> kOfHttp = {"content-type", "content-encoding",
                                                       "accept-encoding"};
  Request head;
  head.is_grpc = true;
  head.method = Method::kPost;
  head.method_text = "POST";
  head.path = kOtlpLogsPath;
  head.headers.add("Content-Type", kProtobuf);
  for (const auto& [key, value] : context.client_metadata()) {
    const std::string_view name(key.data(), key.size());
    if (std::ranges::find(kOfHttp, name) == kOfHttp.end())
      head.headers.add(name, {value.data(), value.size()});
  }
  head.connection = base::xxh3(context.peer());
  head.client =
      client_address(address_of_peer(context.peer()), head.headers, calls.trusted_proxies);
  return head;
}

// gRPC would unpack a message without any limit, so it is left to the route. gRPC does not say then
// whether the message is packed, but no request in protobuf begins as these formats do.
std::string_view packing_of(std::string_view message) {
  if (message.starts_with("\x1f\x8b")) return "gzip";
  if (message.starts_with('\x78')) return "deflate";
  if (message.starts_with("\x28\xb5\x2f\xfd")) return "zstd";
  return message.starts_with("\xff\x06") ? "snappy" : "identity";
}

void set_message(const grpc::ByteBuffer& message, Request& request) {
  std::vector<grpc::Slice> slices;
  (void)message.Dump(&slices);
  std::string& body = *request.body;
  body.clear();
  body.reserve(message.Length() + kBodyPaddingBytes);
  for (const grpc::Slice& slice : slices) body.append(slice.begin(), slice.end());
  request.body_bytes = body.size();
  request.headers.add("Content-Encoding", packing_of(body));
  body.append(kBodyPaddingBytes, '\0');
}

grpc::Status status_of_refusal(const Response& response) {
  const auto code = static_cast<grpc::StatusCode>(protocols::otlp::grpc_code(response.status));
  // A server that is starting has no routes yet.
  if (response.content_type != kProtobuf) return {code, response.body};
  return {code, protocols::otlp::message_of_rpc_status(response.body), response.body};
}

// gRPC keeps the call until it is finished, which happens once: by its answer, its timer, or its
// being cancelled. Who comes later touches nothing of gRPC's.
class ExportCall final : public grpc::ServerGenericBidiReactor,
                         public std::enable_shared_from_this<ExportCall> {
 public:
  explicit ExportCall(GrpcCalls& calls) : calls_(calls) {}

  // The key is looked at before the message is read.
  void begin(const grpc::GenericCallbackServerContext& context) {
    self_ = shared_from_this();
    request_ = head_of_call(context, calls_);
    if (++calls_.open > calls_.open_max)
      return turn_away(grpc::StatusCode::UNAVAILABLE, 429, "too many calls are open");
    if (context.method() != kExportMethod)
      return turn_away(grpc::StatusCode::UNIMPLEMENTED, 404, "LynxDB accepts logs only");
    Front::Plan plan = calls_.front.plan(request_);
    if (plan.answer) return answer(request_, *plan.answer);
    if (plan.route == nullptr) return fail({grpc::StatusCode::UNAVAILABLE, "not now"});
    route_ = plan.route;
    if (!admit()) return refuse_for_now();
    StartRead(&message_);
    const std::chrono::nanoseconds timeout = calls_.message_timeout;
    timer_.Set(
        gpr_time_from_nanos(timeout.count(), GPR_TIMESPAN), [call = weak_from_this()](bool is_due) {
          if (const auto self = call.lock(); self && is_due && !self->is_read_)
            self->fail({grpc::StatusCode::DEADLINE_EXCEEDED, "the request arrived too slowly"});
        });
  }

  void OnReadDone(bool has_message) override {
    const bool is_refused = is_read_.exchange(true);
    {
      const base::MutexLock lock(calls_.mutex);
      calls_.arriving.erase(this);
      calls_.arriving_bytes -= static_cast<std::int64_t>(message_.Length());
    }
    if (is_refused) return;  // It will be sent again.
    if (!has_message) return fail({grpc::StatusCode::INVALID_ARGUMENT, "the call has no request"});
    BodyMemory memory(calls_.bodies);
    if (!memory.grow(message_.Length(), 0)) return refuse_for_now();
    set_message(message_, request_);
    message_.Clear();
    route_->handler(std::make_shared<Exchange>(
        std::move(request_), std::move(memory),
        [self = shared_from_this(), &front = calls_.front](const Request& of, Response& response) {
          front.finish(of, response);
          self->finish(response);
        }));
  }

  void OnCancel() override { fail(grpc::Status::CANCELLED); }

  void OnDone() override {
    --calls_.open;
    self_.reset();
  }

 private:
  bool admit() {
    const base::MutexLock lock(calls_.mutex);
    if (calls_.arriving.size() >= calls_.arriving_max) return false;
    calls_.arriving[this] = [self = shared_from_this()] {
      if (!self->is_read_.exchange(true))
        self->fail({grpc::StatusCode::UNAVAILABLE, "oversized requests are being read"});
    };
    return true;
  }

  void turn_away(grpc::StatusCode code, int http_status, const std::string& message) {
    calls_.front.track_refusal(request_, {.status = http_status, .message = message});
    fail({code, message});
  }

  void refuse_for_now() {
    Response refusal = refusal_response(
        route_->refusal, request_,
        {.status = 429, .code = "BACKPRESSURE", .message = "too many requests are being read"});
    answer(request_, refusal);
  }

  void answer(const Request& request, Response& response) {
    calls_.front.finish(request, response);
    finish(response);
  }

  void finish(const Response& response) {
    if (response.status != 200) return fail(status_of_refusal(response));
    if (is_finished_.exchange(true)) return;
    const grpc::Slice bytes(response.body);
    reply_ = grpc::ByteBuffer(&bytes, 1);
    StartWriteAndFinish(&reply_, {}, grpc::Status::OK);
  }

  void fail(grpc::Status status) {
    if (!is_finished_.exchange(true)) Finish(std::move(status));
  }

  GrpcCalls& calls_;
  std::shared_ptr<ExportCall> self_;
  Request request_;
  const Route* route_ = nullptr;
  grpc::ByteBuffer message_;
  grpc::ByteBuffer reply_;
  grpc::Alarm timer_;
  std::atomic<bool> is_read_{false};
  std::atomic<bool> is_finished_{false};
};

}  // namespace

bool GrpcCalls::count_received(std::uint64_t bytes) {
  decltype(arriving) refused;
  {
    const base::MutexLock lock(mutex);
    arriving_bytes += static_cast<std::int64_t>(bytes);
    if (arriving_bytes > arriving_bytes_max) refused.swap(arriving);
    if (arriving.empty() || arriving_bytes < 0) arriving_bytes = 0;
    if (!arriving.empty()) return true;
  }
  for (const auto& [call, refuse] : refused) refuse();
  return false;
}

grpc::ServerGenericBidiReactor* begin_grpc_call(grpc::GenericCallbackServerContext& context,
                                                GrpcCalls& calls) {
  const auto call = std::make_shared<ExportCall>(calls);
  call->begin(context);
  return call.get();
}

}  // namespace lynxdb::server
