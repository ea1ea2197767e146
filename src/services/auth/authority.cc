#include "services/auth/authority.h"

#include <algorithm>
#include <utility>

#include "services/auth/token.h"

namespace lynxdb::auth {
namespace {

constexpr std::chrono::milliseconds kInterval{500};
// Longer than an attempt to catch up, and no longer than a change waits for this node.
constexpr std::chrono::seconds kShortestPause{2};
// A node that has not caught up by then is cut off, and goes on with the keys that it knows.
constexpr std::chrono::seconds kCatchUpPatience{5};
constexpr std::size_t kChangeThreads = 2;
constexpr std::size_t kChangesWaitingMax = 64;

IssuedKey first_root_key(const Keyring& keys, const RootKeyOptions& options) {
  IssuedKey draft = keys.draft_root();
  if (options.initial_token.empty() || options.wants_another) return draft;
  draft.token = options.initial_token;
  draft.key.hash = token_hash(draft.token);
  draft.key.prefix = token_prefix(draft.token);
  return draft;
}

}  // namespace

Authority::Authority(Options options)
    : options_(std::move(options)),
      keys_(options_.metadata, options_.clock),
      roles_(options_.metadata, options_.read_role),
      audit_(std::make_shared<AuditLog>(options_.sink, options_.clock, options_.node_name,
                                        options_.log)) {}

void Authority::configure(Mode mode) {
  const bool starts = !changes_;
  const Mode before = starts ? Mode::kOff : this->mode();
  configured_ = mode;
  if (starts) changes_.emplace(kChangeThreads, kChangesWaitingMax);
  maintain();
  // Another node may have been first.
  if (options_.catch_up && awaits_first_key()) options_.catch_up();
  const Mode now = this->mode();
  if (now != before)
    audit_->add_change({.fields = {{"action", "mode"}, {"mode", std::string(to_string(now))}}});
  if (!starts) return;
  if (options_.root_key.wants_another && now == Mode::kOff)
    options_.log(base::Severity::kWarning,
                 "--new-root-key makes no key while keys are off: add --auth");
  key_thread_.start([this] {
    maintain();
    return kInterval;
  });
  audit_thread_.start([this] {
    audit_->flush();
    // Not in maintain(), where a long wait for the cluster would look like a pause.
    if (knows_keys()) keys_.save_uses();
    return kInterval;
  });
}

Mode Authority::mode() const {
  const Mode configured = configured_;
  if (configured == Mode::kEnforce) return configured;
  return std::max(configured, metadata::key_mode(options_.metadata.state()->records));
}

Result<> Authority::store_mode(Mode mode) {
  ConfiguredModes nodes = options_.ask_others ? options_.ask_others() : ConfiguredModes();
  nodes.emplace_back(options_.node_name, configured_.load());
  for (const auto& [node, configured] : nodes)
    if (configured > mode)
      return Error{
          ErrorCode::kConflict,
          "the settings of " + node + " keep the mode at " + std::string(to_string(configured)),
          "first remove --auth, auth.enabled and auth.mode from every node and reload or "
          "restart it; keys stay on meanwhile"};
  TRY(metadata::change_records(options_.metadata, {metadata::key_mode_change(mode)}));
  return {};
}

bool Authority::awaits_first_key() const {
  return mode() != Mode::kOff && options_.metadata.state()->keys.empty();
}

void Authority::set_group_rules(const std::vector<std::string>& entries) {
  const auto rules = std::make_shared<std::vector<config::GroupRule>>();
  for (const std::string& text : entries)
    if (auto rule = config::parse_group_rule(text)) rules->push_back(*std::move(rule));
  const base::MutexLock lock(mutex_);
  group_rules_ = rules;
}

GroupRulesPtr Authority::group_rules() const {
  const base::MutexLock lock(mutex_);
  return group_rules_;
}

Result<> Authority::check_defined(const std::vector<std::string>& names) const {
  if (names.empty()) return {};
  if (options_.catch_up) options_.catch_up();  // Another node may just have stored the role.
  const RoleSetPtr all = roles();
  for (const std::string& name : names)
    if (!all->contains(name))
      return Error{ErrorCode::kInvalidArgument, "the role '" + name + "' is not defined",
                   "define it with `lynxdb apply`; `lynxdb definitions list` shows the roles"};
  return {};
}

Result<> Authority::follow_groups(std::string_view person, std::span<const std::string> groups) {
  for (const metadata::ApiKeyPtr& key : keys_.outdated(person, groups)) {
    TRY(keys_.end(*key));
    audit_->add_change({.fields = {{"action", "sign-out"},
                                   {"person", key->name},
                                   {"target", describe(*key)},
                                   {"reason", "the person has left a group"}}});
  }
  return {};
}

bool Authority::is_catching_up() const {
  if (!options_.catch_up) return false;
  const auto now = options_.clock.monotonic();
  return (now >= running_until_.load() || now < catches_up_until_.load()) && mode() != Mode::kOff;
}

bool Authority::note_running() {
  const base::Clock::Monotonic now = options_.clock.monotonic();
  const bool was_running = now < running_until_.load();
  if (!was_running) catches_up_until_ = now + kCatchUpPatience;
  running_until_ = now + kShortestPause;
  return was_running;
}

void Authority::maintain() {
  const base::MutexLock lock(maintaining_);
  note_running();
  if (has_caught_up_ && mode() == Mode::kOff) return;
  const base::Clock::Monotonic asked = options_.clock.monotonic();
  const bool is_current = !options_.catch_up || options_.catch_up();
  // An answer from before a pause proves nothing.
  if (note_running() && is_current) catches_up_until_ = base::Clock::Monotonic();
  if (!is_current) return;
  is_current_until_ = asked + 4 * kInterval;
  has_caught_up_ = true;
  if (mode() == Mode::kOff) return;
  if (!has_root_key_) make_root_key();
  // After the key, or a node without auth.initial_root_key might make its own. Tried again, too.
  if (has_root_key_) (void)metadata::raise_key_mode(options_.metadata, configured_);
}

void Authority::make_root_key() {
  if (!root_draft_) root_draft_ = first_root_key(keys_, options_.root_key);
  const Result<bool> stored = keys_.store_root(root_draft_->key, !options_.root_key.wants_another);
  if (!stored) return;  // Tried again; what ails the metadata is told by the server's health.
  // With an initial token, the key may be another node's or that of an earlier start.
  const metadata::ApiKeyPtr key = keys_.find(root_draft_->token);
  if (*stored && (key == nullptr || key->id == root_draft_->key.id)) {
    options_.root_key.tell(root_draft_->token);
    audit_->add_change(
        {.fields = {{"action", "keys"}, {"target", "created " + describe(root_draft_->key)}}});
  }
  root_draft_.reset();
  has_root_key_ = true;
}

bool Authority::submit(std::function<void()> change) {
  return changes_->try_submit([this, change = std::move(change)] {
    if (!is_stopped_) change();
  });
}

void Authority::stop(std::chrono::nanoseconds patience) {
  is_stopped_ = true;
  changes_.reset();
  key_thread_.stop();
  audit_thread_.stop();
  audit_->stop(patience);
}

}  // namespace lynxdb::auth
