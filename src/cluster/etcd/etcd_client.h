// Calls to an etcd. Include in .cc files of this folder only.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/consensus/raft_group.h"
#include "cluster/etcd/etcd_endpoints.h"
#include "etcd.grpc.pb.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {

namespace etcd = etcdserverpb;

// Thread-safe. Every call goes to the endpoint that answered last; one that does not is left for
// the next, and the certificates are read again: they may have run out and been renewed. Errors of
// calls: kUnavailable, kTimeout, with the endpoint: what was asked for may have been done, and may
// still be done later. kInvalidArgument: etcd refuses it.
class EtcdClient {
 public:
  // Reads the certificates. Errors: kInvalidArgument.
  static Result<std::unique_ptr<EtcdClient>> open(const EtcdOptions& options);
  ~EtcdClient() { stop(); }

  Result<etcd::TxnResponse> txn(const etcd::TxnRequest& request, Deadline deadline);
  // In seconds; the lease that there is now.
  Result<etcd::LeaseGrantResponse> grant(std::int64_t ttl_seconds, Deadline deadline);
  // How many seconds it lives from now on; 0: it is over.
  Result<std::int64_t> keep_alive(std::int64_t lease, Deadline deadline);

  // Hands every change of the keys [begin, end), from `revision` on, to `take`, until that returns
  // false, etcd ends it, or the stream breaks. One at a time.
  Result<> watch(const std::string& begin, const std::string& end, std::int64_t revision,
                 const std::function<bool(const etcd::WatchResponse&)>& take);

  // Ends what is under way; later calls fail. Idempotent.
  void stop() EXCLUDES(mutex_);
  // All of them, for people.
  const std::string& description() const { return description_; }

 private:
  struct Way {
    EtcdEndpoint endpoint;
    std::shared_ptr<grpc::Channel> channel;
  };
  // What the PEM files hold.
  struct Certificates {
    std::string authorities;
    std::string chain;
    std::string key;
    friend bool operator==(const Certificates&, const Certificates&) = default;
  };
  // A call under way, and the way that it took.
  struct Call {
    grpc::ClientContext context;
    std::size_t way = 0;
    std::shared_ptr<grpc::Channel> channel;
  };
  explicit EtcdClient(const EtcdOptions& options) : options_(options) {}

  static Result<Certificates> read_certificates(const EtcdOptions& options);
  void open_ways(const Certificates& certificates) REQUIRES(mutex_);
  void renew_certificates() EXCLUDES(mutex_);

  template <typename Function>
  Result<> run(Deadline deadline, const Function& call) EXCLUDES(mutex_);
  template <typename Function>
  grpc::Status run_once(Call& call, Deadline deadline, const std::string& token,
                        const Function& function) EXCLUDES(mutex_);
  // What calls show; "" where etcd asks for nothing.
  Result<std::string> token(Deadline deadline) EXCLUDES(mutex_);
  void start_sign_in() REQUIRES(mutex_);
  Result<std::string> sign_in(Deadline deadline) EXCLUDES(mutex_);
  // The next call gets another one.
  void forget_token(const std::string& token) EXCLUDES(mutex_);
  bool enter(Call& call) EXCLUDES(mutex_);
  void leave(Call& call) EXCLUDES(mutex_);
  Error failed(const Call& call, const grpc::Status& status) EXCLUDES(mutex_);

  const EtcdOptions options_;
  std::string description_;
  base::Mutex mutex_;
  std::vector<Way> ways_ GUARDED_BY(mutex_);
  Certificates certificates_ GUARDED_BY(mutex_);
  std::optional<std::string> token_ GUARDED_BY(mutex_);
  std::size_t current_ GUARDED_BY(mutex_) = 0;
  std::vector<grpc::ClientContext*> open_ GUARDED_BY(mutex_);
  grpc::ClientContext* watching_ GUARDED_BY(mutex_) = nullptr;
  bool stopped_ GUARDED_BY(mutex_) = false;
  int sign_in_doublings_ GUARDED_BY(mutex_) = 0;  // Of its timeout.
  // The outcome of the attempt under way, for those who wait; null between attempts.
  std::shared_ptr<std::optional<Result<std::string>>> sign_in_ GUARDED_BY(mutex_);
  base::CondVar sign_in_ended_;
  base::Thread sign_in_thread_ GUARDED_BY(mutex_);  // Last, because it uses the other members.
};

// The end of the range of all keys that begin with `prefix`.
std::string end_of_prefix(std::string prefix);

}  // namespace lynxdb::cluster
