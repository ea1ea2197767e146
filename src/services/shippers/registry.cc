#include "services/shippers/registry.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "platform/base/index_name.h"
#include "services/auth/token.h"

namespace lynxdb::shippers {
namespace {

constexpr std::size_t kNameBytesMax = 128;
constexpr std::size_t kMessageBytesMax = 320;

std::string displayable(std::string_view text, std::size_t bytes_max) {
  // Redacted before it is cut: a cut key might no longer be recognised.
  constexpr std::size_t kTokenBytesMax = 64;
  std::string shown = auth::redacted(std::string(text.substr(0, bytes_max + kTokenBytesMax)));
  if (shown.size() > bytes_max) shown.resize(bytes_max);
  std::ranges::replace_if(shown, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return shown;
}

bool is_stale(std::int64_t last_seen_ns, std::int64_t now_ns) {
  return std::chrono::nanoseconds(now_ns - last_seen_ns) > Registry::kSilenceMax;
}

}  // namespace

Identity identify(std::string_view protocol, std::string_view client, std::string_view agent,
                  const metadata::ApiKey* key) {
  return {.protocol = std::string(protocol),
          .client = std::string(client),
          .agent = displayable(agent, kNameBytesMax),
          .key_id = key == nullptr ? "" : key->id,
          .key_name = key == nullptr ? "" : key->name};
}

Registry::Registry(const base::Clock& clock, std::string node, base::Log log)
    : clock_(clock), node_(std::move(node)), log_(std::move(log)) {}

void Registry::add_accepted(const Identity& shipper, std::uint64_t events, std::string_view index,
                            std::string_view source) {
  const std::int64_t now_ns = clock_.wall_ns();
  const std::string shown_index = displayable(masked(index), kNameBytesMax);
  const std::string shown_source = displayable(masked(source), kNameBytesMax);
  const base::MutexLock lock(mutex_);
  Entry& entry = touch(shipper, events, now_ns);
  if (events == 0) return;
  entry.rate.add(events, now_ns);
  entry.summary.last_accepted_ns = now_ns;
  add_name(entry.summary.indexes, shown_index);
  add_name(entry.summary.sources, shown_source);
}

void Registry::add_failure(const Identity& shipper, const Failure& failure) {
  const CauseInfo cause = describe(failure.cause);
  Refusals refusals{.cause = std::string(cause.name),
                    .message = displayable(masked(failure.message), kMessageBytesMax),
                    .remedy = displayable(failure.remedy.empty() ? cause.remedy : failure.remedy,
                                          kMessageBytesMax),
                    .is_retryable = cause.is_retryable,
                    .count = 1,
                    .events = failure.events,
                    .last_seen_ns = clock_.wall_ns()};
  const base::MutexLock lock(mutex_);
  Summary& summary = touch(shipper, 0, refusals.last_seen_ns).summary;
  summary.refused_events += failure.events;
  summary.refused_requests += failure.is_whole_request ? 1 : 0;
  add_refusals(summary, std::move(refusals));
  if (failure.is_unreported) add_loss(shipper, failure);
}

void Registry::add_loss(const Identity& shipper, const Failure& failure) {
  constexpr std::size_t kLossesMax = 8;
  const base::Clock::Monotonic now = clock_.monotonic();
  std::erase_if(losses_, [now](const auto& one) { return now - one.second.last > kProblemLasts; });
  Loss& loss = losses_[{std::string(base::is_index_name(failure.index) ? failure.index : "main"),
                        failure.cause}];
  loss = {shipper.protocol, loss.events + std::max<std::uint64_t>(failure.events, 1), now};
  if (losses_.size() > kLossesMax)
    losses_.erase(
        std::ranges::min_element(losses_, {}, [](const auto& one) { return one.second.last; }));
}

void Registry::check(std::vector<base::Problem>& out) const {
  std::vector<std::string> losses;
  std::vector<std::string_view> remedies;
  const base::MutexLock lock(mutex_);
  for (const auto& [key, loss] : losses_) {
    if (clock_.monotonic() - loss.last > kProblemLasts) continue;
    const CauseInfo cause = describe(key.second);
    losses.push_back(fmt::format("{} for index '{}' over {} ({})", loss.events, key.first,
                                 loss.protocol, cause.name));
    if (std::ranges::count(remedies, cause.remedy) == 0) remedies.push_back(cause.remedy);
  }
  if (losses.empty()) return;
  out.push_back(
      {.cause = "events_rejected",
       .message = fmt::format("events were not stored, and their senders may not know: {}",
                              fmt::join(losses, ", ")),
       .advice = fmt::format("{}; lynxdb shippers --refused names the senders",
                             fmt::join(remedies, "; "))});
}

void Registry::warn(const Identity& shipper, std::string_view message) {
  {
    const base::MutexLock lock(mutex_);
    if (clock_.monotonic() < next_warning_) return;
    next_warning_ = clock_.monotonic() + std::chrono::minutes(1);
  }
  log_(base::Severity::kWarning, shipper.agent + " at " + shipper.client + ": " +
                                     displayable(masked(message), kMessageBytesMax) +
                                     "; see lynxdb shippers");
}

void Registry::add_warning(const Identity& shipper, std::string_view message) {
  {
    const base::MutexLock lock(mutex_);
    std::string& warning = touch(shipper, 0, clock_.wall_ns()).summary.warning;
    if (warning == message) return;
    warning = message;
  }
  warn(shipper, message);
}

// `events` is added here because the total decides which list holds the entry.
Registry::Entry& Registry::touch(const Identity& shipper, std::uint64_t events,
                                 std::int64_t now_ns) {
  std::unique_ptr<Entry>* found = delivering_.use(shipper);
  if (found == nullptr) found = others_.use(shipper);
  if (found == nullptr) {
    found = &others_.add(shipper, std::make_unique<Entry>());
    (*found)->summary = {.identity = shipper, .first_seen_ns = now_ns};
  }
  Entry& entry = **found;
  if (entry.summary.events == 0 && events > 0) {
    delivering_.add(shipper, std::move(*found));
    others_.erase(others_.find(shipper));
  }
  entry.summary.events += events;
  entry.summary.last_seen_ns = now_ns;
  trim(delivering_, kDeliveringMax, now_ns);
  trim(others_, kOthersMax, now_ns);
  return entry;
}

void Registry::trim(Entries& entries, std::size_t size_max, std::int64_t now_ns) {
  while (!entries.empty()) {
    if (!is_stale(entries.oldest()->value->summary.last_seen_ns, now_ns)) {
      if (entries.size() <= size_max) return;
      ++evicted_;
    }
    entries.erase(entries.oldest());
  }
}

void Registry::redact(const std::function<std::string(std::string_view)>& redact) {
  const base::MutexLock lock(mutex_);
  for (Entries* entries : {&delivering_, &others_}) {
    for (auto& one : *entries) {
      Summary& summary = one.value->summary;
      summary.warning = redact(summary.warning);
      for (std::string& source : summary.sources) source = redact(source);
      for (Refusals& refusals : summary.refusals) {
        refusals.message = redact(refusals.message);
        refusals.remedy = redact(refusals.remedy);
      }
    }
  }
}

NodeReport Registry::report(const auth::Viewer& viewer) const {
  const std::int64_t now_ns = clock_.wall_ns();
  const base::MutexLock lock(mutex_);
  NodeReport report{.node = node_, .evicted = evicted_};
  std::vector<const Entry*> all;
  for (const auto& one : delivering_) all.push_back(one.value.get());
  for (const auto& one : others_) all.push_back(one.value.get());
  std::ranges::sort(all, [](const Entry* a, const Entry* b) {
    return a->summary.identity < b->summary.identity;
  });
  for (const Entry* entry : all) {
    const bool is_own = !viewer.key_id.empty() && entry->summary.identity.key_id == viewer.key_id;
    if ((!viewer.sees_all && !is_own) || is_stale(entry->summary.last_seen_ns, now_ns)) continue;
    Summary& summary = report.shippers.emplace_back(entry->summary);
    std::erase_if(summary.refusals,
                  [now_ns](const Refusals& old) { return is_stale(old.last_seen_ns, now_ns); });
    summary.events_last_minute =
        static_cast<std::uint64_t>(std::llround(entry->rate.per_second(now_ns) * 60));
  }
  return report;
}

}  // namespace lynxdb::shippers
