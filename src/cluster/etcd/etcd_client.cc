#include "cluster/etcd/etcd_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cluster/membership/waiting.h"
#include "cluster/rpc/grpc/channel.h"
#include "platform/base/runtime.h"
#include "platform/io/whole_file.h"

namespace lynxdb::cluster {
namespace {

constexpr std::uint64_t kPemBytesMax = std::uint64_t{1} << 20U;
constexpr std::chrono::milliseconds kTokenTimeout{2000};
constexpr int kSignInDoublingsMax = 3;

Error stopping() { return Error{ErrorCode::kUnavailable, "this node is stopping"}; }

Result<std::string> read_pem(const std::string& path, std::string_view key) {
  if (path.empty()) return std::string();
  auto text = io::read_file(io::posix(), path, kPemBytesMax);
  if (text) return text;
  return Error{ErrorCode::kInvalidArgument, fmt::format("{}: {}", key, text.error().message)};
}

std::shared_ptr<grpc::Channel> open_etcd(
    const EtcdEndpoint& endpoint, const std::shared_ptr<grpc::ChannelCredentials>& encrypted) {
  grpc::ChannelArguments arguments = channel_arguments();
  // etcd closes connections that ask more often than every 5 s whether it lives.
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, 10'000);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, 2000);
  return grpc::CreateCustomChannel(
      endpoint.address, endpoint.tls ? encrypted : grpc::InsecureChannelCredentials(), arguments);
}

// etcd's words where a call has no token, or one of before its users were changed.
bool is_about_token(const grpc::Status& status) {
  const std::string words = status.error_message();
  return status.error_code() == grpc::StatusCode::UNAUTHENTICATED ||
         words.find("user name is empty") != std::string::npos ||
         words.find("revision of auth store is old") != std::string::npos;
}

}  // namespace

Result<std::unique_ptr<EtcdClient>> EtcdClient::open(const EtcdOptions& options) {
  const auto endpoints = TRY(parse_endpoints(options));
  const Certificates certificates = TRY(read_certificates(options));
  std::unique_ptr<EtcdClient> client(new EtcdClient(options));
  const base::MutexLock lock(client->mutex_);
  for (const EtcdEndpoint& endpoint : endpoints) {
    client->ways_.push_back({endpoint, nullptr});
    if (!client->description_.empty()) client->description_ += ", ";
    client->description_ += endpoint.address;
  }
  client->open_ways(certificates);
  return client;
}

Result<EtcdClient::Certificates> EtcdClient::read_certificates(const EtcdOptions& options) {
  return Certificates{.authorities = TRY(read_pem(options.ca_file, "cluster.etcd.tls.ca_file")),
                      .chain = TRY(read_pem(options.cert_file, "cluster.etcd.tls.cert_file")),
                      .key = TRY(read_pem(options.key_file, "cluster.etcd.tls.key_file"))};
}

void EtcdClient::open_ways(const Certificates& certificates) {
  certificates_ = certificates;
  grpc::SslCredentialsOptions ssl;
  ssl.pem_root_certs = certificates.authorities;
  ssl.pem_cert_chain = certificates.chain;
  ssl.pem_private_key = certificates.key;
  const auto credentials = grpc::SslCredentials(ssl);
  for (Way& way : ways_) way.channel = open_etcd(way.endpoint, credentials);
}

void EtcdClient::renew_certificates() {
  const auto certificates = read_certificates(options_);
  const base::MutexLock lock(mutex_);
  if (certificates && *certificates != certificates_) open_ways(*certificates);
}

Result<etcd::TxnResponse> EtcdClient::txn(const etcd::TxnRequest& request, Deadline deadline) {
  etcd::TxnResponse reply;
  TRY(run(deadline, [&](const auto& channel, grpc::ClientContext& context) {
    return etcd::KV::NewStub(channel)->Txn(&context, request, &reply);
  }));
  return reply;
}

Result<etcd::LeaseGrantResponse> EtcdClient::grant(std::int64_t ttl_seconds, Deadline deadline) {
  etcd::LeaseGrantRequest request;
  request.set_ttl(ttl_seconds);
  etcd::LeaseGrantResponse reply;
  TRY(run(deadline, [&](const auto& channel, grpc::ClientContext& context) {
    return etcd::Lease::NewStub(channel)->LeaseGrant(&context, request, &reply);
  }));
  return reply;
}

Result<std::int64_t> EtcdClient::keep_alive(std::int64_t lease, Deadline deadline) {
  etcd::LeaseKeepAliveResponse reply;
  TRY(run(deadline, [&](const auto& channel, grpc::ClientContext& context) {
    const auto stub = etcd::Lease::NewStub(channel);
    const auto stream = stub->LeaseKeepAlive(&context);
    etcd::LeaseKeepAliveRequest request;
    request.set_id(lease);
    const bool answered = stream->Write(request) && stream->WritesDone() && stream->Read(&reply);
    if (!answered) return stream->Finish();
    context.TryCancel();
    (void)stream->Finish();
    return grpc::Status::OK;
  }));
  return reply.ttl();
}

Result<> EtcdClient::watch(const std::string& begin, const std::string& end, std::int64_t revision,
                           const std::function<bool(const etcd::WatchResponse&)>& take) {
  const std::string token = TRY(this->token(in(kTokenTimeout)));
  Call call;
  // A member of etcd that has lost the others says so instead of falling silent.
  call.context.AddMetadata("hasleader", "true");
  if (!token.empty()) call.context.AddMetadata("token", token);
  if (!enter(call)) return stopping();
  {
    const base::MutexLock lock(mutex_);
    watching_ = &call.context;
  }
  const auto stub = etcd::Watch::NewStub(call.channel);
  const auto stream = stub->Watch(&call.context);
  etcd::WatchRequest request;
  auto& create = *request.mutable_create_request();
  create.set_key(begin);
  create.set_range_end(end);
  create.set_start_revision(revision);
  etcd::WatchResponse response;
  bool goes_on = stream->Write(request);
  bool left = false;
  while (goes_on && stream->Read(&response)) {
    // Also one whose token is over.
    if (response.canceled()) forget_token(token);
    goes_on = !response.canceled() && take(response);
    left = !goes_on;
  }
  call.context.TryCancel();
  const grpc::Status status = stream->Finish();
  leave(call);
  if (left) return {};
  return failed(call, status);
}

void EtcdClient::stop() {
  const base::MutexLock lock(mutex_);
  stopped_ = true;
  for (grpc::ClientContext* context : open_) context->TryCancel();
}

template <typename Function>
Result<> EtcdClient::run(Deadline deadline, const Function& function) {
  for (bool has_tried = false;; has_tried = true) {
    const std::string token = TRY(this->token(deadline));
    Call call;
    const grpc::Status status = run_once(call, deadline, token, function);
    if (status.ok()) return {};
    const bool wants_token = !options_.user.empty() && is_about_token(status);
    if (wants_token) forget_token(token);
    if (!wants_token || has_tried) return failed(call, status);
  }
}

template <typename Function>
grpc::Status EtcdClient::run_once(Call& call, Deadline deadline, const std::string& token,
                                  const Function& function) {
  call.context.set_deadline(grpc_deadline(deadline));
  if (!token.empty()) call.context.AddMetadata("token", token);
  if (!enter(call)) return {grpc::StatusCode::UNAVAILABLE, stopping().message};
  const grpc::Status status = function(call.channel, call.context);
  leave(call);
  return status;
}

// Checking a password is expensive for etcd, even if the caller gives up. So all callers share one
// attempt, which outlives their deadlines; otherwise their retries can keep etcd overloaded.
Result<std::string> EtcdClient::token(Deadline deadline) {
  if (options_.user.empty()) return std::string();
  const base::MutexLock lock(mutex_);
  if (token_) return *token_;
  if (!sign_in_) start_sign_in();
  const auto outcome = sign_in_;
  while (!outcome->has_value() && sign_in_ended_.wait_until(mutex_, deadline)) {
  }
  if (outcome->has_value()) return **outcome;
  return Error{ErrorCode::kTimeout, fmt::format("user {}: etcd at {}: did not answer in time",
                                                options_.user, description_)};
}

void EtcdClient::start_sign_in() {
  sign_in_ = std::make_shared<std::optional<Result<std::string>>>();
  sign_in_thread_ = base::Thread([this, deadline = in(kTokenTimeout * (1 << sign_in_doublings_))] {
    Result<std::string> outcome = sign_in(deadline);
    const base::MutexLock lock(mutex_);
    std::exchange(sign_in_, nullptr)->emplace(std::move(outcome));
    sign_in_ended_.notify_all();
  });
}

Result<std::string> EtcdClient::sign_in(Deadline deadline) {
  etcd::AuthenticateRequest request;
  request.set_name(options_.user);
  request.set_password(options_.password);
  etcd::AuthenticateResponse reply;
  Call call;
  const grpc::Status status =
      run_once(call, deadline, "", [&](const auto& channel, grpc::ClientContext& context) {
        return etcd::Auth::NewStub(channel)->Authenticate(&context, request, &reply);
      });
  if (status.error_code() == grpc::StatusCode::DEADLINE_EXCEEDED) {
    const base::MutexLock lock(mutex_);
    sign_in_doublings_ = std::min(sign_in_doublings_ + 1, kSignInDoublingsMax);
  }
  // Its authentication may be switched off.
  if (!status.ok() && status.error_code() != grpc::StatusCode::FAILED_PRECONDITION)
    return failed(call, status).in("user " + options_.user);
  const base::MutexLock lock(mutex_);
  sign_in_doublings_ = 0;
  token_ = reply.token();
  return *token_;
}

void EtcdClient::forget_token(const std::string& token) {
  const base::MutexLock lock(mutex_);
  if (token_ == token) token_.reset();
}

bool EtcdClient::enter(Call& call) {
  const base::MutexLock lock(mutex_);
  if (stopped_) return false;
  open_.push_back(&call.context);
  call.way = current_;
  call.channel = ways_[current_].channel;
  return true;
}

void EtcdClient::leave(Call& call) {
  const base::MutexLock lock(mutex_);
  std::erase(open_, &call.context);
  if (watching_ == &call.context) watching_ = nullptr;
}

// Whoever fails first moves all on; the watch, which may wait at a dead end, begins anew.
Error EtcdClient::failed(const Call& call, const grpc::Status& status) {
  const bool late = status.error_code() == grpc::StatusCode::DEADLINE_EXCEEDED;
  const bool refused = status.error_code() == grpc::StatusCode::INVALID_ARGUMENT ||
                       status.error_code() == grpc::StatusCode::PERMISSION_DENIED ||
                       status.error_code() == grpc::StatusCode::UNAUTHENTICATED ||
                       status.error_code() == grpc::StatusCode::OUT_OF_RANGE;
  if (!refused && !(options_.ca_file + options_.cert_file).empty()) renew_certificates();
  const base::MutexLock lock(mutex_);
  if (!refused && current_ == call.way && ways_.size() > 1) {
    current_ = (call.way + 1) % ways_.size();
    if (watching_ != nullptr) watching_->TryCancel();
  }
  return Error{refused ? ErrorCode::kInvalidArgument
               : late  ? ErrorCode::kTimeout
                       : ErrorCode::kUnavailable,
               fmt::format("etcd at {}: {}", ways_[call.way].endpoint.address,
                           late ? "did not answer in time" : status.error_message())};
}

std::string end_of_prefix(std::string prefix) {
  while (!prefix.empty() && static_cast<unsigned char>(prefix.back()) == 0xFF) prefix.pop_back();
  if (!prefix.empty()) prefix.back() = static_cast<char>(prefix.back() + 1);
  return prefix;
}

}  // namespace lynxdb::cluster
