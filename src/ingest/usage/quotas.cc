#include "ingest/usage/quotas.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "platform/base/bytes.h"
#include "platform/base/units.h"

namespace lynxdb::usage {
namespace {

constexpr int kWarningPercent = 80;

int percent_reached(std::uint64_t bytes, std::uint64_t limit) {
  if (limit == 0) return 0;
  return bytes >= limit ? 100 : bytes >= limit - limit / 5 ? kWarningPercent : 0;
}

std::string subject_text(const Subject& subject) {
  return fmt::format("the {} '{}'", to_string(subject.kind), subject.name);
}

Breach breach_of(const Subject& subject, const Limit& limit, const std::string& what,
                 std::int64_t wait_s) {
  const std::string wait =
      base::duration_text(std::min(wait_s, 365 * kSecondsPerDay) * 1'000'000'000);
  return {.error = {ErrorCode::kOverloaded,
                    fmt::format("{} {} in {}", subject_text(subject), what, wait),
                    "send less, or raise the limit; see lynxdb usage"},
          .retry_after = std::min(std::chrono::seconds(wait_s), Quotas::kRetryAfterMax),
          .drops = limit.drops};
}

}  // namespace

std::string QuotaReport::encode() const {
  std::string out;
  base::put_string(node, out);
  base::put_fixed(day, out);
  base::put_varint(entries.size(), out);
  for (const Entry& entry : entries) {
    base::put_fixed(static_cast<std::uint8_t>(entry.subject.kind), out);
    base::put_string(entry.subject.name, out);
    base::put_varint(entry.today_bytes, out);
    base::put_varint(static_cast<std::uint64_t>(entry.new_bytes), out);
  }
  return out;
}

Result<QuotaReport> QuotaReport::decode(std::string_view bytes) {
  base::ByteReader in(bytes);
  QuotaReport report{.node = std::string(in.string()), .day = in.fixed<std::int64_t>()};
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
    report.entries.push_back(
        {.subject = {in.fixed<std::uint8_t>() == 0 ? Subject::Kind::kIndex : Subject::Kind::kKey,
                     std::string(in.string())},
         .today_bytes = in.varint(),
         .new_bytes = static_cast<std::int64_t>(in.varint())});
  if (in.failed()) return Error{ErrorCode::kCorruption, "malformed quota report"};
  return report;
}

std::string_view QuotaStatus::state() const {
  const int percent = percent_reached(today_bytes, limit.daily_bytes);
  return percent == 100 ? "exceeded" : is_throttled ? "throttled" : percent > 0 ? "warning" : "ok";
}

std::uint64_t Quotas::Account::today_bytes() const {
  std::uint64_t bytes = own_bytes;
  for (const auto& [node, more] : others_bytes) bytes += more;
  return bytes;
}

Quotas::Quotas(const base::Clock& clock, std::string node, base::Log log)
    : clock_(clock), node_(std::move(node)), log_(std::move(log)) {}

void Quotas::set_limits(Limits limits) {
  const base::MutexLock lock(mutex_);
  limits_ = std::move(limits);
  for (auto& [subject, account] : accounts_) {
    const Limit before = std::exchange(account.limit, limits_.of(subject));
    if (before.bytes_per_second != account.limit.bytes_per_second) account.spent = 0;
    if (before.daily_bytes == account.limit.daily_bytes) continue;
    account.warned_percent = 0;
    account.has_news = account.limit.daily_bytes > 0;
  }
}

Limit Quotas::limit_of(const Subject& subject) const {
  const base::MutexLock lock(mutex_);
  return limits_.of(subject);
}

void Quotas::roll_day() {
  const std::int64_t today = wall_seconds(clock_) / kSecondsPerDay;
  if (std::exchange(day_, today) == today) return;
  for (auto& [subject, account] : accounts_) {
    account.own_bytes = 0;
    account.others_bytes.clear();
    account.warned_percent = 0;
  }
}

Quotas::Account* Quotas::account_of(const Subject& subject) {
  roll_day();
  auto found = accounts_.find(subject);
  if (found == accounts_.end()) {
    if (accounts_.size() >= kAccountsMax)
      std::erase_if(accounts_, [](const auto& entry) { return entry.second.today_bytes() == 0; });
    const Limit limit = limits_.of(subject);
    if (accounts_.size() >= kAccountsMax && !limit.limits_ingest()) return nullptr;
    found = accounts_.emplace(subject, Account{.limit = limit}).first;
  }
  Account& account = found->second;
  if (account.limit.bytes_per_second == 0) return &account;
  const base::Clock::Monotonic now = clock_.monotonic();
  const std::chrono::duration<double> elapsed = now - std::exchange(account.refilled, now);
  const double refill = elapsed.count() * static_cast<double>(account.limit.bytes_per_second);
  account.spent = std::max(0.0, account.spent - refill);
  return &account;
}

std::optional<Breach> Quotas::check(const Subject& subject) {
  const base::MutexLock lock(mutex_);
  Account* const account = limits_.settings.empty() ? nullptr : account_of(subject);
  if (account == nullptr) return std::nullopt;
  const Limit& limit = account->limit;
  if (limit.daily_bytes > 0 && account->today_bytes() >= limit.daily_bytes)
    return breach_of(subject, limit,
                     "has used its daily_bytes of " + base::size_text(limit.daily_bytes) +
                         ", which resets at midnight UTC,",
                     kSecondsPerDay - wall_seconds(clock_) % kSecondsPerDay);
  if (limit.bytes_per_second == 0) return std::nullopt;
  const double debt_s = account->spent / static_cast<double>(limit.bytes_per_second) -
                        static_cast<double>(kBurst.count());
  if (debt_s < 0) return std::nullopt;
  account->throttled = clock_.monotonic();
  return breach_of(subject, limit,
                   "is over its ingest_rate of " + base::size_text(limit.bytes_per_second) +
                       " per second; retry",
                   static_cast<std::int64_t>(std::min(debt_s, 1e9)) + 1);
}

void Quotas::charge(const Subject& subject, std::int64_t bytes) {
  const base::MutexLock lock(mutex_);
  Account* const account = account_of(subject);
  if (account == nullptr) return;
  const std::int64_t total = static_cast<std::int64_t>(account->own_bytes) + bytes;
  account->own_bytes = static_cast<std::uint64_t>(std::max<std::int64_t>(total, 0));
  if (!account->limit.limits_ingest()) return;
  account->spent = std::max(0.0, account->spent + static_cast<double>(bytes));
  account->unreported_bytes += bytes;
  account->has_news = true;
  warn_if_due(subject, *account);
}

void Quotas::warn_if_due(const Subject& subject, Account& account) {
  const int percent = percent_reached(account.today_bytes(), account.limit.daily_bytes);
  if (percent <= account.warned_percent) return;
  account.warned_percent = percent;
  const std::string_view then = account.limit.drops ? "dropped" : "refused";
  log_(base::Severity::kWarning,
       fmt::format("{} has used {}% of its daily_bytes of {}; {}events are {} until midnight UTC",
                   subject_text(subject), percent, base::size_text(account.limit.daily_bytes),
                   percent == 100 ? "its " : "at 100%, its ", then));
}

QuotaReport Quotas::take_news() {
  const base::MutexLock lock(mutex_);
  roll_day();
  QuotaReport report{node_, day_};
  for (auto& [subject, account] : accounts_)
    if (std::exchange(account.has_news, false))
      report.entries.push_back(
          {subject, account.own_bytes, std::exchange(account.unreported_bytes, 0)});
  return report;
}

QuotaReport Quotas::daily_totals() {
  const base::MutexLock lock(mutex_);
  roll_day();
  QuotaReport report{node_, day_};
  for (const auto& [subject, account] : accounts_)
    if (account.limit.daily_bytes > 0 && account.own_bytes > 0)
      report.entries.push_back({subject, account.own_bytes});
  return report;
}

void Quotas::hear(const QuotaReport& report) {
  const base::MutexLock lock(mutex_);
  for (const QuotaReport::Entry& entry : report.entries) {
    Account* const account = account_of(entry.subject);
    if (account == nullptr) continue;
    account->spent = std::max(0.0, account->spent + static_cast<double>(entry.new_bytes));
    if (report.day != day_) continue;
    std::uint64_t& known =
        report.node == node_ ? account->own_bytes : account->others_bytes[report.node];
    // Stored totals lag behind the news, so only a refund lowers a total.
    known = entry.new_bytes < 0 ? entry.today_bytes : std::max(known, entry.today_bytes);
    warn_if_due(entry.subject, *account);
  }
}

std::vector<QuotaStatus> Quotas::statuses() {
  const base::MutexLock lock(mutex_);
  roll_day();
  for (const auto& [subject, settings] : limits_.settings)
    if (!subject.name.ends_with('*')) account_of(subject);
  const base::Clock::Monotonic recently = clock_.monotonic() - std::chrono::minutes(1);
  std::vector<QuotaStatus> statuses;
  for (const auto& [subject, account] : accounts_)
    if (account.limit.limits_ingest() || account.limit.queries > 0)
      statuses.push_back({subject, account.limit, account.today_bytes(),
                          account.throttled && *account.throttled > recently});
  return statuses;
}

}  // namespace lynxdb::usage
