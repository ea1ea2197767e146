#include "cluster/rpc/cluster_server.h"

#include <mutex>
#include <shared_mutex>
#include <utility>
#include <vector>

#include "cluster/rpc/convert.h"
#include "cluster/rpc/convert_data.h"
#include "cluster/rpc/probe_calls.h"
#include "consensus/raft/message_codec.h"

namespace lynxdb::cluster {
namespace {

Error logs_not_open() {
  return Error{ErrorCode::kUnavailable, "this node has not opened its logs yet"};
}

Result<> serve_append(DataHandlers& data, const v1::AppendRequest& request,
                      v1::AppendReply& reply) {
  std::vector<storage::AppendRequest> parts = TRY(read_parts(request.parts(), request.events()));
  for (const auto& outcome : data.append(std::move(parts), deadline_after(request.timeout_ms())))
    put(outcome, *reply.add_outcomes());
  return {};
}

Result<> serve_hold_tail(DataHandlers& data, const v1::HoldTailRequest& request,
                         v1::HoldTailReply& reply) {
  std::vector<TailQuestion> questions;
  for (const v1::TailPart& part : request.parts()) questions.push_back(read(part));
  put(data.hold_tail(request.version(), questions, deadline_after(request.timeout_ms())), reply);
  return {};
}

Result<> serve_release_tail(DataHandlers& data, const v1::ReleaseTailRequest& request,
                            v1::FrameEnd& /*reply*/) {
  data.release_tail(request.hold());
  return {};
}

Result<> serve_report(DataHandlers& data, const v1::ReportRequest& /*request*/,
                      v1::ReportReply& reply) {
  put(data.report(), reply);
  return {};
}

Result<> serve_inquire(DataHandlers& data, const v1::InquireRequest& request,
                       v1::InquireReply& reply) {
  if (Result<std::string> answer = data.inquire(request.question()))
    reply.set_answer(*std::move(answer));
  else
    put(answer.error(), *reply.mutable_failure());
  return {};
}

void serve_join(ClusterHandlers& handlers, const v1::JoinRequest& request, v1::JoinReply& reply,
                Deadline deadline) {
  if (const auto joined = handlers.join(read(request), deadline))
    put(*joined, reply);
  else
    put(joined.error(), *reply.mutable_failure());
}

}  // namespace

template <typename Request, typename Handle>
Result<> ClusterServer::call_leader(const RpcMessage& request, RpcMessage& reply,
                                    const Handle& handle) {
  const auto& asked = static_cast<const Request&>(request);
  auto& answer = static_cast<v1::ProposeReply&>(reply);
  TRY(admit(asked.cluster_id()));
  if (const Result<metadata::Version> version = handle(asked))
    answer.set_version(*version);
  else
    put(version.error(), *answer.mutable_failure());
  return {};
}

template <typename Request, typename Reply, typename Handle>
Result<> ClusterServer::call_data(const RpcMessage& request, RpcMessage& reply,
                                  const Handle& handle) {
  const auto& asked = static_cast<const Request&>(request);
  TRY(admit(asked.cluster_id()));
  const std::shared_lock lock(data_mutex_);
  if (data_ == nullptr) return logs_not_open();
  return handle(*data_, asked, static_cast<Reply&>(reply));
}

Result<> ClusterServer::call(Method method, const RpcMessage& request, RpcMessage& reply,
                             Deadline deadline) {
  switch (method) {
    case Method::kHello:
      put(handlers_.introduce(read(static_cast<const v1::Introduction&>(request))),
          static_cast<v1::Introduction&>(reply));
      return {};
    case Method::kJoin:
      serve_join(handlers_, static_cast<const v1::JoinRequest&>(request),
                 static_cast<v1::JoinReply&>(reply), deadline);
      return {};
    case Method::kPropose:
      return call_leader<v1::ProposeRequest>(request, reply, [&](const auto& asked) {
        return handlers_.propose(asked.command(), deadline_after(asked.timeout_ms()));
      });
    case Method::kReadVersion:
      return call_leader<v1::ReadVersionRequest>(request, reply, [&](const auto& asked) {
        return handlers_.read_version(deadline_after(asked.timeout_ms()));
      });
    case Method::kHeartbeat:
      return call_leader<v1::HeartbeatRequest>(request, reply, [&](const auto& asked) {
        return handlers_.heartbeat({metadata::NodeId(asked.node_id()), asked.node_epoch()});
      });
    case Method::kAppend:
      return call_data<v1::AppendRequest, v1::AppendReply>(request, reply, serve_append);
    case Method::kHoldTail:
      return call_data<v1::HoldTailRequest, v1::HoldTailReply>(request, reply, serve_hold_tail);
    case Method::kReleaseTail:
      return call_data<v1::ReleaseTailRequest, v1::FrameEnd>(request, reply, serve_release_tail);
    case Method::kReport:
      return call_data<v1::ReportRequest, v1::ReportReply>(request, reply, serve_report);
    case Method::kInquire:
      return call_data<v1::InquireRequest, v1::InquireReply>(request, reply, serve_inquire);
    case Method::kProbe:
      return call_data<v1::ProbeRequest, v1::ProbeResponse>(request, reply, serve_probe);
  }
  return Error{ErrorCode::kInvalidArgument, "unknown call"};
}

Result<> ClusterServer::run_share(const RpcMessage& request, const Replies& replies) {
  const auto& asked = static_cast<const v1::RunShareRequest&>(request);
  TRY(admit(asked.cluster_id()));
  // The work may take long, so it runs without the lock.
  const Result<ShareTask> task = [&]() -> Result<ShareTask> {
    const std::shared_lock lock(data_mutex_);
    if (data_ == nullptr) return logs_not_open();
    return data_->open_share(asked.hold(), asked.request(), deadline_after(asked.timeout_ms()));
  }();
  v1::ShareReply reply;
  const auto send = [&](std::string frame) {
    reply.Clear();
    *reply.mutable_frame() = std::move(frame);
    return replies.write(reply);
  };
  const Result<> done =
      task ? (*task)({.send = send, .cancelled = replies.cancelled}) : Result<>(task.error());
  reply.Clear();
  if (done)
    reply.set_complete(true);
  else
    put(done.error(), *reply.mutable_failure());
  replies.write(reply);
  return {};
}

Result<> ClusterServer::receive(Traffic traffic, std::span<const std::string_view> messages) {
  if (traffic == Traffic::kRaft) {
    for (const std::string_view bytes : messages)
      handlers_.receive(TRY(raft::decode_message(bytes)));
    return {};
  }
  std::vector<ReplicaMessage> decoded;
  decoded.reserve(messages.size());
  for (const std::string_view bytes : messages)
    decoded.push_back(TRY(decode_replica_message(bytes)));
  const std::shared_lock lock(data_mutex_);
  if (data_ != nullptr) data_->receive(std::move(decoded));
  return {};
}

Result<std::unique_ptr<ClusterServer>> ClusterServer::start(const std::string& address,
                                                            ClusterHandlers& handlers,
                                                            const ClusterTlsPtr& tls,
                                                            Network& network) {
  auto started = std::make_unique<ClusterServer>(handlers);
  started->listener_ = TRY(network.listen(address, *started, tls));
  started->port_ = started->listener_->port();
  return started;
}

void ClusterServer::set_data_handlers(DataHandlers* handlers) {
  const std::unique_lock lock(data_mutex_);
  data_ = handlers;
}

}  // namespace lynxdb::cluster
