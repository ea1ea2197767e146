// Starting and stopping, and the thread that talks to the object store.
#include "node/trust/automatic_tls.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "cluster/membership/identity.h"
#include "platform/base/stop_scope.h"
#include "platform/io/whole_file.h"

namespace lynxdb::node {
namespace {

constexpr std::chrono::milliseconds kTrustTick{100};
constexpr std::chrono::milliseconds kTrustStartTick{20};
constexpr std::chrono::seconds kRefreshInterval{15};
constexpr std::chrono::seconds kBusyRefreshInterval{1};
constexpr std::chrono::seconds kRefreshTimeout{10};
constexpr std::chrono::seconds kFirstRefreshWait{2};
constexpr std::chrono::seconds kRosterTimeout{1};
constexpr std::chrono::seconds kRefreshFailureReport{30};
// Strangers can start handshakes too, and the store charges for requests.
constexpr std::chrono::seconds kHandshakeRefreshCost{1};
constexpr int kHandshakeRefreshBurst = 20;

Keyring::Options keyring_options(const config::ServerConfig& config, io::FileSystem& files,
                                 io::ObjectStore& objects) {
  return {.files = &files,
          .objects = &objects,
          .data_dir = config.data_dir,
          .node_name = config.cluster.node_id};
}

// What 0.11.0 reads about the port is written only from here on, so that an older cluster that this
// node was started in by mistake stays as it is.
bool has_reached_floor(const metadata::State* state) {
  return state != nullptr && state->feature_level >= base::kFloorFeatureLevel;
}

}  // namespace

Result<std::unique_ptr<AutomaticTls>> AutomaticTls::start(const config::ServerConfig& config,
                                                          io::FileSystem& files,
                                                          io::ObjectStore& objects,
                                                          cluster::ClusterTlsPtr tls,
                                                          const NodeLog& log) {
  const Result<cluster::Identity> identity = cluster::read_identity(files, config.data_dir);
  std::string cluster_id = identity ? identity->cluster_id : "";

  const std::string directory = Keyring::directory(config.data_dir);
  TRY(files.create_directories(directory));
  if (::chmod(directory.c_str(), S_IRWXU) != 0)
    log.warn("cannot restrict " + directory + " to this user, although it holds a private key");
  Keyring::Options options = keyring_options(config, files, objects);
  options.log = log.all();
  Keyring keyring = TRY(Keyring::open(std::move(options)));

  std::unique_ptr<AutomaticTls> started(new AutomaticTls(
      config, files, objects, std::move(tls), log, std::move(keyring), std::move(cluster_id)));
  AutomaticTls* const self = started.get();
  const auto tick = [self] { return self->shared().has_lease ? kTrustTick : kTrustStartTick; };
  self->store_thread_.start([self, tick] {
    self->tend_store();
    return tick();
  });
  {
    const base::SteadyTime until = base::steady_now() + kFirstRefreshWait;
    const base::MutexLock lock(self->mutex_);
    while (!self->shared_.refreshed && self->changed_.wait_until(self->mutex_, until)) {
    }
  }
  self->peers_thread_.start([self, tick] {
    self->tend_peers();
    return tick();
  });
  return started;
}

AutomaticTls::AutomaticTls(const config::ServerConfig& config, io::FileSystem& files,
                           io::ObjectStore& objects, cluster::ClusterTlsPtr tls, const NodeLog& log,
                           Keyring keyring, std::string cluster_id)
    : config_(config),
      files_(files),
      objects_(objects),
      tls_(std::move(tls)),
      log_(log),
      former_cluster_id_(std::move(cluster_id)),
      keyring_(std::move(keyring)) {
  update([&](Shared& shared) { shared.keyring = std::make_shared<const Keyring>(keyring_); });
  registration_ = log_.problems().add_scoped([this](std::vector<base::Problem>& out) {
    const base::MutexLock lock(mutex_);
    out.insert(out.end(), problems_.begin(), problems_.end());
  });
}

void AutomaticTls::stop() {
  stopping_ = true;
  peers_thread_.stop();
  store_thread_.stop();
}

Result<> AutomaticTls::prepare_founding(const std::string& cluster_id) {
  return mark_cluster_closed(objects_, cluster_id);
}

void AutomaticTls::set_metadata(cluster::MetadataEngine& metadata) {
  update([&](Shared& shared) { shared.metadata = &metadata; });
}

void AutomaticTls::set_lease_check(std::function<bool()> has_lease) {
  update([&](Shared& shared) { shared.has_lease = std::move(has_lease); });
}

AutomaticTls::Admission AutomaticTls::admission() const {
  const base::MutexLock lock(mutex_);
  Admission admission = admission_;
  admission.is_ready = admission.is_ready || !former_cluster_id_.empty();
  admission.is_published = shared_.keyring->is_published();
  admission.store_error = shared_.store_error;
  return admission;
}

AutomaticTls::Shared AutomaticTls::shared() const {
  const base::MutexLock lock(mutex_);
  return shared_;
}

void AutomaticTls::update(const std::function<void(Shared&)>& change) {
  const base::MutexLock lock(mutex_);
  change(shared_);
  changed_.notify_all();
  cluster::TlsMaterial material = shared_.keyring->material();
  const cluster::TlsMaterialPtr before = tls_->now();
  if (before != nullptr) {
    if (before->key == material.key && before->trusted_ids == material.trusted_ids) return;
    material.dials_since = material.outdates(*before) ? base::steady_now() : before->dials_since;
  }
  tls_->set(std::make_shared<const cluster::TlsMaterial>(std::move(material)));
}

Roster AutomaticTls::roster_of(const Shared& shared, const metadata::State* state) const {
  if (state == nullptr || state->cluster_id.empty()) return {.cluster_id = former_cluster_id_};
  Roster roster{.cluster_id = state->cluster_id,
                .nodes = std::set<std::string>(),
                .leads = shared.metadata->leads()};
  for (const auto& [id, node] : state->nodes) {
    roster.nodes->insert(hashed_node_name(node.name));
    if (node.name == config_.cluster.node_id)
      roster.includes_self = node.incarnation == shared.metadata->incarnation();
  }
  return roster;
}

bool AutomaticTls::is_refresh_due(const Shared& shared) {
  const base::SteadyTime now = base::steady_now();
  std::string news = fmt::format("{} {}", keyring_.id(), keyring_.is_rotating());
  if (shared.metadata != nullptr) {
    const metadata::StatePtr state = shared.metadata->state();
    news += fmt::format(" formed {}", has_reached_floor(state.get()));
    for (const auto& [id, node] : state->nodes) news += fmt::format(" {}", node.incarnation);
  }
  const bool has_news = std::exchange(news_seen_, news) != news;
  const std::uint64_t handshakes = tls_->handshakes();
  if (!has_news && now < next_refresh_) {
    if (handshakes == handshakes_seen_ ||
        budget_time_ > now + kHandshakeRefreshBurst * kHandshakeRefreshCost)
      return false;
    budget_time_ = std::max(budget_time_, now) + kHandshakeRefreshCost;
  }
  handshakes_seen_ = handshakes;
  return true;
}

void AutomaticTls::tend_store() {
  const Shared before = shared();
  const base::SteadyTime began = base::steady_now();
  const auto must_stop = [&] { return stopping_ || base::steady_now() > began + kRefreshTimeout; };
  const base::StopScope scope(must_stop);
  const Result<> rotated = rotate(before);
  if (!is_refresh_due(before)) return;

  const metadata::StatePtr state = before.metadata == nullptr ? nullptr : before.metadata->state();
  const Roster roster = roster_of(before, state.get());
  save_closed_port(state.get());
  Result<> done = keyring_.refresh(roster);
  update([&](Shared& shared) {
    shared.keyring = std::make_shared<const Keyring>(keyring_);
    shared.store_error = done ? std::nullopt : std::optional(done.error());
    shared.refreshed = began;
  });
  const bool is_untidy = done && keyring_.is_untidy(roster);
  if (done) done = tidy_store(shared());
  if (done) done = rotated;

  const base::SteadyTime now = base::steady_now();
  if (done) failing_since_.reset();
  if (!done && !failing_since_) failing_since_ = now;
  const bool keeps_failing = failing_since_ && now - *failing_since_ > kRefreshFailureReport;
  if (!std::exchange(has_reported_failure_, keeps_failing) && keeps_failing && !stopping_)
    log_.warn(
        "cannot update the certificates of the cluster port, so the known ones stay in use: " +
        done.error().message);
  // A node without a published certificate is waiting for it.
  const bool is_busy =
      done ? is_untidy || keyring_.has_doubts() : !keeps_failing || !keyring_.is_published();
  next_refresh_ = now + (is_busy ? kBusyRefreshInterval : kRefreshInterval);
}

// Operators ask for a rotation by creating a file, which stays until it is done.
Result<> AutomaticTls::rotate(const Shared& shared) {
  const std::string request = Keyring::directory(config_.data_dir) + "/rotate";
  const bool is_accepted = !shared.accepted_id.empty() && shared.accepted_id == keyring_.next_id();
  if (is_accepted) {
    TRY(keyring_.finish_rotation());
    update([&](Shared& next) { next.keyring = std::make_shared<const Keyring>(keyring_); });
    log_.note("the key of the cluster port was rotated: its certificate is now " + keyring_.id());
    const Result<> removed = files_.remove(request);
    if (removed || removed.error().code == ErrorCode::kNotFound) return {};
    log_.warn("cannot remove " + request + ", which is ignored until a restart");
    next_file_check_ = base::SteadyTime::max();
  }
  if (base::steady_now() < next_file_check_ || !keyring_.is_published()) return {};
  next_file_check_ = base::steady_now() + kBusyRefreshInterval;
  return files_.status(request) ? keyring_.begin_rotation() : Result<>();
}

Result<> AutomaticTls::tidy_store(const Shared& shared) {
  if (shared.metadata == nullptr) return {};
  const metadata::StatePtr state = shared.metadata->state();
  const Roster roster = roster_of(shared, state.get());
  const bool is_unmarked =
      !roster.cluster_id.empty() && !keyring_.listing().closed_clusters.contains(roster.cluster_id);
  if (is_unmarked && has_reached_floor(state.get()))
    TRY(mark_cluster_closed(objects_, roster.cluster_id));
  if (!keyring_.is_untidy(roster)) return {};
  // A stale state could revoke a node that has just joined, or this node's replacement.
  const Result<metadata::StatePtr> newest =
      shared.metadata->read_state(base::steady_now() + kRosterTimeout);
  if (!newest) return newest.error();
  return keyring_.tidy(roster_of(shared, newest->get()));
}

// After a rollback, 0.11.0 accepts plain text unless this file or the store's mark forbids it.
void AutomaticTls::save_closed_port(const metadata::State* state) {
  if (has_saved_port_ || !has_reached_floor(state)) return;
  const Result<> saved = io::replace_file(files_, config_.data_dir + "/cluster-port", "closed\n");
  has_saved_port_ = saved.has_value();
  if (!saved) log_.warn("cannot save that the cluster port requires TLS: " + saved.error().message);
}

cluster::ClusterTlsPtr offline_credentials(const config::ServerConfig& config,
                                           io::FileSystem& files, io::ObjectStore& objects) {
  Result<Keyring> keyring = Keyring::read(keyring_options(config, files, objects));
  if (!keyring) return nullptr;
  // If the store fails, the saved certificates have to do.
  (void)keyring->learn({}).has_value();
  auto tls = std::make_shared<cluster::ClusterTls>();
  tls->set(std::make_shared<const cluster::TlsMaterial>(keyring->material()));
  return tls;
}

}  // namespace lynxdb::node
