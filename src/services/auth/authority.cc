#include "services/auth/authority.h"

#include <utility>

#include "services/auth/token.h"

namespace lynxdb::auth {
namespace {

constexpr std::chrono::milliseconds kInterval{500};
constexpr std::size_t kChangeThreads = 2;
constexpr std::size_t kChangesWaitingMax = 64;

}  // namespace

std::string_view to_string(Mode mode) {
  return mode == Mode::kOff ? "off" : mode == Mode::kObserve ? "observe" : "enforce";
}

Authority::Authority(Options options)
    : options_(std::move(options)),
      keys_(options_.metadata, options_.clock),
      roles_(options_.metadata, options_.read_role),
      audit_(std::make_shared<AuditLog>(options_.sink, options_.clock, options_.node_name,
                                        options_.log)) {}

void Authority::set_mode(Mode mode) {
  const bool starts = mode != Mode::kOff && !changes_;
  if (starts) changes_.emplace(kChangeThreads, kChangesWaitingMax);
  const Mode before = mode_.exchange(mode);
  if (mode != before)
    audit_->add_change({.fields = {{"action", "mode"}, {"mode", std::string(to_string(mode))}}});
  if (!starts) return;
  root_draft_ = keys_.draft_root();
  if (const RootKeyOptions& root = options_.root_key;
      !root.initial_token.empty() && !root.wants_another) {
    root_draft_->token = root.initial_token;
    root_draft_->key.hash = token_hash(root.initial_token);
    root_draft_->key.prefix = token_prefix(root.initial_token);
  }
  if (!options_.catch_up) {
    make_root_key();
  } else if (awaits_first_key()) {
    maintain();
    // Another node may have been first.
    if (awaits_first_key()) options_.catch_up();
  }
  key_thread_.start([this] {
    maintain();
    return kInterval;
  });
  audit_thread_.start([this] {
    audit_->flush();
    return kInterval;
  });
}

bool Authority::awaits_first_key() const {
  return mode_ != Mode::kOff && options_.metadata.state()->keys.empty();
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

void Authority::maintain() {
  const base::Clock::Monotonic asked = options_.clock.monotonic();
  if (options_.catch_up && !options_.catch_up()) return;
  is_current_until_ = asked + 4 * kInterval;
  if (root_draft_ && mode_ != Mode::kOff) make_root_key();
  keys_.save_uses();
}

void Authority::make_root_key() {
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
