#include "cluster/rpc/data_calls.h"

#include <utility>

#include "cluster/rpc/convert.h"
#include "cluster/rpc/convert_data.h"
#include "storage/store/write_scope.h"

namespace lynxdb::cluster {
namespace {

// Nothing was sent.
Error no_way(metadata::NodeId node, const std::string& address, std::string suggestion = "") {
  const std::string who = address.empty() ? "node " + std::to_string(node.value()) : address;
  return Error{ErrorCode::kUnavailable, who + " cannot be reached", std::move(suggestion)};
}

class RemoteShare final : public ShareStream {
 public:
  RemoteShare(PeerCalls& calls, std::string address, metadata::NodeId at,
              v1::RunShareRequest request, Deadline deadline)
      : calls_(calls),
        address_(std::move(address)),
        at_(at),
        request_(std::move(request)),
        deadline_(deadline),
        replies_(calls.run_share(address_, request_, deadline)) {}

  Result<std::optional<std::string>> next() override {
    if (!is_open_ && (address_.empty() || !calls_.is_connected(address_, deadline_)))
      return no_way(at_, address_);
    is_open_ = true;
    v1::ShareReply reply;
    TRY(replies_->read(reply));
    if (reply.has_failure()) return read(reply.failure());
    if (reply.complete()) return std::optional<std::string>();
    return std::optional(std::move(*reply.mutable_frame()));
  }
  void cancel() override { replies_->cancel(); }

 private:
  PeerCalls& calls_;
  const std::string address_;
  const metadata::NodeId at_;
  const v1::RunShareRequest request_;
  const Deadline deadline_;
  const std::unique_ptr<ReplyStream> replies_;
  bool is_open_ = false;
};

}  // namespace

DataCalls::DataCalls(DataCallsOptions options)
    : options_(std::move(options)),
      calls_(options_.network->open_calls(Traffic::kDataCalls, options_.tls)) {}

DataCalls::~DataCalls() { stop(); }

void DataCalls::stop() {
  calls_->stop();
  std::map<metadata::NodeId, Way> ways;
  const base::MutexLock lock(mutex_);
  stopped_ = true;
  // The streams' threads never take this mutex.
  ways.swap(ways_);
}

void DataCalls::update(const metadata::State& state) {
  const base::MutexLock lock(mutex_);
  for (const auto& [id, node] : state.nodes) {
    Way& way = ways_[id];
    if (way.address == node.cluster_address) continue;
    way.stream.reset();
    way.address = node.cluster_address;
  }
  std::erase_if(ways_, [&](const auto& way) { return !state.nodes.contains(way.first); });
}

std::string DataCalls::address_of(metadata::NodeId node) {
  const base::MutexLock lock(mutex_);
  const auto way = ways_.find(node);
  return way == ways_.end() ? std::string() : way->second.address;
}

bool DataCalls::send(const ReplicaMessage& message) {
  const std::shared_ptr<PeerStream> stream = stream_to(message.to);
  if (stream == nullptr || !stream->enqueue(encode(message))) return false;
  storage::WriteScope::defer(stream.get(), [stream] { stream->flush(); });
  return true;
}

std::uint64_t DataCalls::stream_breaks(metadata::NodeId node) {
  const std::shared_ptr<PeerStream> stream = stream_to(node);
  return stream == nullptr ? 0 : stream->breaks();
}

std::shared_ptr<PeerStream> DataCalls::stream_to(metadata::NodeId node) {
  const base::MutexLock lock(mutex_);
  const auto way = ways_.find(node);
  if (stopped_ || way == ways_.end()) return nullptr;
  if (way->second.stream == nullptr) {
    way->second.stream =
        options_.network->open_stream({.traffic = Traffic::kReplicas,
                                       .address = way->second.address,
                                       .own_address = options_.own_address,
                                       .tls = options_.tls,
                                       .cluster_id = options_.cluster_id,
                                       .queue_messages_max = options_.queue_messages_max,
                                       .queue_bytes_max = options_.queue_bytes_max});
  }
  return way->second.stream;
}

AppendOutcomes DataCalls::append(metadata::NodeId at,
                                 const std::vector<storage::AppendRequest>& requests,
                                 Deadline deadline) {
  const std::string address = address_of(at);
  if (address.empty() || !calls_->is_connected(address, deadline))
    return AppendOutcomes(requests.size(), no_way(at, address, "retry with the same batch id"));
  v1::AppendRequest request;
  request.set_cluster_id(options_.cluster_id);
  request.set_timeout_ms(milliseconds_until(deadline));
  put_parts(requests, *request.mutable_parts(), *request.mutable_events());
  v1::AppendReply reply;
  auto done = calls_->call(address, Method::kAppend, request, reply, deadline);
  if (done && reply.outcomes_size() != static_cast<int>(requests.size()))
    done = Error{ErrorCode::kUnavailable, address + ": answered something else"};
  if (!done) {
    // Whether late or lost: the outcome is unknown, and may be asked for again.
    const Error unknown{ErrorCode::kUnavailable, done.error().message,
                        "retry with the same batch id"};
    return AppendOutcomes(requests.size(), unknown);
  }
  AppendOutcomes outcomes;
  for (std::size_t i = 0; i < requests.size(); ++i)
    outcomes.push_back(read(reply.outcomes(static_cast<int>(i)), requests[i].partition));
  return outcomes;
}

template <typename Reply, typename Request>
Result<Reply> DataCalls::ask(metadata::NodeId at, Method method, Request request,
                             Deadline deadline) {
  const std::string address = address_of(at);
  if (address.empty() || !calls_->is_connected(address, deadline)) return no_way(at, address);
  request.set_cluster_id(options_.cluster_id);
  if constexpr (requires { request.set_timeout_ms(0); })
    request.set_timeout_ms(milliseconds_until(deadline));
  Reply reply;
  TRY(calls_->call(address, method, request, reply, deadline));
  return reply;
}

Result<TailHold> DataCalls::hold_tail(metadata::NodeId at, metadata::Version version,
                                      const std::vector<TailQuestion>& questions,
                                      Deadline deadline) {
  v1::HoldTailRequest request;
  request.set_version(version);
  for (const TailQuestion& question : questions) put(question, *request.add_parts());
  return read(TRY(ask<v1::HoldTailReply>(at, Method::kHoldTail, std::move(request), deadline)));
}

void DataCalls::release_tail(metadata::NodeId at, std::uint64_t hold, Deadline deadline) {
  const std::string address = address_of(at);
  if (address.empty() || !calls_->has_connection(address)) return;
  v1::ReleaseTailRequest request;
  request.set_cluster_id(options_.cluster_id);
  request.set_hold(hold);
  v1::FrameEnd reply;
  (void)calls_->call(address, Method::kReleaseTail, request, reply, deadline);
}

Result<NodeReport> DataCalls::report(metadata::NodeId at, Deadline deadline) {
  return read(TRY(ask<v1::ReportReply>(at, Method::kReport, v1::ReportRequest(), deadline)));
}

Result<std::string> DataCalls::inquire(metadata::NodeId at, const std::string& question,
                                       Deadline deadline) {
  v1::InquireRequest request;
  request.set_question(question);
  auto reply = TRY(ask<v1::InquireReply>(at, Method::kInquire, std::move(request), deadline));
  if (reply.has_failure()) return read(reply.failure());
  return std::move(*reply.mutable_answer());
}

std::unique_ptr<ShareStream> DataCalls::run_share(metadata::NodeId at, std::uint64_t hold,
                                                  std::string request, Deadline deadline) {
  v1::RunShareRequest message;
  message.set_cluster_id(options_.cluster_id);
  message.set_timeout_ms(milliseconds_until(deadline));
  message.set_hold(hold);
  message.set_request(std::move(request));
  return std::make_unique<RemoteShare>(*calls_, address_of(at), at, std::move(message), deadline);
}

}  // namespace lynxdb::cluster
