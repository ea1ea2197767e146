#include "services/notify/dispatcher.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <utility>

#include "platform/base/random_id.h"
#include "services/notify/heartbeat.h"
#include "services/notify/normalize.h"
#include "services/notify/receiver_names.h"
#include "services/notify/receiver_queue.h"
#include "services/notify/text.h"

namespace lynxdb::notify {

namespace {

Message with_owner_labels(Message message) {
  for (Alert& alert : message.alerts)
    for (const auto& [name, value] : message.owner_labels) alert.labels[name] = value;
  return message;
}

}  // namespace

Dispatcher::Dispatcher(DispatcherOptions options) : options_(std::move(options)) {}

Dispatcher::~Dispatcher() { stop(); }

void Dispatcher::configure(const config::AlertsConfig& config) {
  Queues removed;
  std::shared_ptr<Heartbeat> old_heartbeat;  // Joined without the lock.
  {
    const base::MutexLock lock(mutex_);
    if (is_stopped_) return;
    removed.swap(queues_);
    for (const config::ReceiverConfig& receiver : config.receivers) {
      queues_.insert(removed.extract(receiver.name));
      std::shared_ptr<ReceiverQueue>& queue = queues_[receiver.name];
      DispatcherOptions options = options_;
      if (receiver.audience) options.queue_bytes_max /= 8;  // There can be many more of them.
      if (queue == nullptr)
        queue = std::make_shared<ReceiverQueue>(options, receiver, config.external_url);
      queue->configure(receiver, config.external_url);
    }
    if (config.heartbeat_url != config_.heartbeat_url) old_heartbeat.swap(heartbeat_);
    if (heartbeat_ == nullptr && !config.heartbeat_url.empty())
      heartbeat_ = std::make_shared<Heartbeat>(options_, config.heartbeat_url);
    config_ = config;
  }
  for (const auto& [name, queue] : removed) {
    queue->stop();
    queue->fail_all("receiver " + name + " was removed");
  }
}

Result<std::string> Dispatcher::resolve(std::string_view audience, const std::string& name) const {
  const base::MutexLock lock(mutex_);
  return TRY(find_receiver(config_.receivers, audience, name))->name;
}

Result<> Dispatcher::send(const std::string& receiver, Message message, Done done) {
  const std::shared_ptr<ReceiverQueue> queue = TRY(find(receiver));
  message = normalized(std::move(message), options_.clock->wall_ns());
  if (has_type(receiver, config::ReceiverType::kAlertmanager))
    message = with_owner_labels(std::move(message));
  return queue->push(std::move(message), std::move(done));
}

void Dispatcher::hurry(const std::string& receiver, const std::string& message_id) {
  const base::MutexLock lock(mutex_);
  if (const auto found = queues_.find(receiver); found != queues_.end())
    found->second->hurry(message_id);
}

void Dispatcher::set_firing(const std::vector<std::string>& receivers, const Message& firing) {
  const Message message = with_owner_labels(normalized(firing, options_.clock->wall_ns()));
  for (const auto& [name, queue] : all_queues())
    queue->set_firing(message, std::ranges::find(receivers, name) != receivers.end());
}

void Dispatcher::drop_all() {
  for (const auto& [name, queue] : all_queues()) queue->drop_all();
  const base::MutexLock lock(mutex_);
  if (heartbeat_ != nullptr) heartbeat_->forget_error();
}

bool Dispatcher::is_dropping() const {
  return std::ranges::any_of(all_queues(),
                             [](const auto& entry) { return entry.second->is_dropping(); });
}

void Dispatcher::heartbeat() {
  const base::MutexLock lock(mutex_);
  if (heartbeat_ != nullptr) heartbeat_->beat();
}

Result<Outcome> Dispatcher::test(const std::string& receiver) {
  const std::shared_ptr<ReceiverQueue> queue = TRY(find(receiver));
  const std::string url = external_url();
  Message message{.id = "test-" + base::random_id(),
                  .rule = "LynxDBTest",
                  .kind = Kind::kTest,
                  .link = url.empty() ? "" : url + "/ui/"};
  message.alerts.push_back(
      {.labels = {{"receiver", receiver}},
       .annotations = {{"summary", "This is a test from LynxDB. No action is needed."}},
       .samples = {"Matching log lines will appear here."}});
  return queue->test(normalized(std::move(message), options_.clock->wall_ns()));
}

Verdict Dispatcher::write(const std::string& receiver, const std::string& body,
                          const std::string& tenant) {
  const Result<std::shared_ptr<ReceiverQueue>> queue = find(receiver);
  return queue ? (*queue)->write(body, tenant)
               : Verdict{Verdict::Action::kRetry, queue.error().message};
}

bool Dispatcher::has_type(const std::string& receiver, config::ReceiverType type) const {
  const base::MutexLock lock(mutex_);
  const auto found = std::ranges::find(config_.receivers, receiver, &config::ReceiverConfig::name);
  return found != config_.receivers.end() && found->type == type;
}

config::AlertsConfig Dispatcher::configuration() const {
  const base::MutexLock lock(mutex_);
  return config_;
}

std::vector<ReceiverStatus> Dispatcher::status() const {
  std::vector<ReceiverStatus> all;
  for (const auto& [name, queue] : all_queues()) all.push_back(queue->status());
  return all;
}

std::string Dispatcher::heartbeat_error() const {
  const base::MutexLock lock(mutex_);
  return heartbeat_ == nullptr ? "" : heartbeat_->error();
}

std::string Dispatcher::external_url() const {
  const base::MutexLock lock(mutex_);
  return config_.external_url;
}

// Passwords are left out, because a short one could be guessed from its hash.
std::string Dispatcher::fingerprint() const {
  const base::MutexLock lock(mutex_);
  std::string text;
  for (const config::ReceiverConfig& one : config_.receivers) {
    if (one.audience) continue;
    const bool token_is_address = one.type == config::ReceiverType::kPagerDuty;
    absl::StrAppend(&text, one.name, "\n", std::string(to_string(one.type)), "\n",
                    absl::StrJoin(one.urls, " "), "\n", absl::StrJoin(one.to, " "), "\n",
                    one.chat_id, token_is_address ? one.token : "", absl::StrJoin(one.teams, " "),
                    "\n");
  }
  return stable_hash(text);
}

void Dispatcher::stop() {
  Queues queues;
  std::shared_ptr<Heartbeat> heartbeat;
  {
    const base::MutexLock lock(mutex_);
    is_stopped_ = true;
    queues.swap(queues_);
    heartbeat.swap(heartbeat_);
  }
  for (const auto& [name, queue] : queues) queue->interrupt();
  for (const auto& [name, queue] : queues) queue->stop();
}

Result<std::shared_ptr<ReceiverQueue>> Dispatcher::find(const std::string& receiver) const {
  const base::MutexLock lock(mutex_);
  if (is_stopped_) return Error{ErrorCode::kCancelled, "the server is shutting down"};
  if (const auto found = queues_.find(receiver); found != queues_.end()) return found->second;
  return Error{ErrorCode::kNotFound, "unknown receiver '" + one_line(receiver, 100) + "'"};
}

Dispatcher::Queues Dispatcher::all_queues() const {
  const base::MutexLock lock(mutex_);
  return queues_;
}

}  // namespace lynxdb::notify
