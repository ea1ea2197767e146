#include "ingest/follow/object_ledger.h"

#include <algorithm>
#include <limits>
#include <tuple>

#include <fmt/format.h>

#include "ingest/progress/progress_file.h"
#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/s3/digest.h"
#include "platform/s3/sigv4.h"

namespace lynxdb::follow {
namespace {

constexpr std::int64_t kHourNs = 3'600'000'000'000;
constexpr std::int64_t kDayNs = 24 * kHourNs;

std::uint64_t stable_hash(std::string_view text) {
  return base::ByteReader(s3::as_text(s3::sha256(text))).fixed<std::uint64_t>();
}

bool is_older(const s3::BucketObject& a, const s3::BucketObject& b) {
  return std::tie(a.modified_ns, a.key) < std::tie(b.modified_ns, b.key);
}

std::string date_of(std::int64_t day) {
  return s3::amz_time(day * kDayNs).substr(0, 8).insert(6, "-").insert(4, "-");
}

std::pair<std::uint64_t, std::uint64_t> id_of(const progress::Object& object) {
  return {object.key_hash(), object.version_hash()};
}

}  // namespace

struct ObjectLedger::Listing {
  Scan scan;  // `due` is a heap with the newest object on top.
  DayCounts forgotten;
  std::int64_t began_ns = 0;
  std::int64_t newest_ns = 0;
  std::int64_t oldest_new_ns = std::numeric_limits<std::int64_t>::max();
};

Result<ObjectLedger> ObjectLedger::open(Options options, io::FileSystem& files,
                                        const base::Clock& clock) {
  ObjectLedger ledger(std::move(options), files, clock);
  const auto saved = TRY(progress::load(
      files, ledger.options_.path, progress::read_old_ledger,
      "start with a new --state-dir, and pass --since to skip what is already stored"));
  if (!saved) return ledger;  // Saved by the first scan, so a failed start does not fix `since_ns`.
  ledger.horizon_ns_ = saved->horizon_ns();
  ledger.forgotten_.insert(saved->forgotten_by_day().begin(), saved->forgotten_by_day().end());
  for (const progress::Object& object : saved->objects())
    ledger.entries_[id_of(object)].progress = object;
  TRY(ledger.rewrite());
  return ledger;
}

Result<> ObjectLedger::rewrite() {
  progress::Progress all;
  all.set_horizon_ns(horizon_ns_);
  all.mutable_forgotten_by_day()->insert(forgotten_.begin(), forgotten_.end());
  unfinished_ = 0;
  for (const auto& [id, entry] : entries_) {
    *all.add_objects() = entry.progress;
    if (!entry.progress.is_done()) ++unfinished_;
  }
  has_file_ = true;
  return progress::replace(*files_, options_.path, all);
}

ObjectLedger::Progress ObjectLedger::progress_of(const s3::BucketObject& object) const {
  Progress fresh;
  fresh.set_key_hash(stable_hash(object.key));
  fresh.set_version_hash(stable_hash(fmt::format("{} {}", object.size_bytes, object.etag)));
  fresh.set_modified_ns(object.modified_ns);
  const auto found = entries_.find(id_of(fresh));
  return found == entries_.end() ? fresh : found->second.progress;
}

bool ObjectLedger::is_overwritten(const Progress& progress) const {
  const auto found = entries_.lower_bound({progress.key_hash(), 0});
  return found != entries_.end() && found->first.first == progress.key_hash() &&
         !entries_.contains(id_of(progress));
}

Result<> ObjectLedger::record(const Progress& progress) {
  if (!has_file_) TRY(rewrite());
  const auto [entry, is_new] = entries_.try_emplace(id_of(progress));
  Progress& known = entry->second.progress;
  const auto rank = [](const Progress& p) { return std::tuple(p.is_done(), p.member(), p.line()); };
  if (!is_new && (known.is_done() || rank(progress) <= rank(known))) return {};
  if (is_new) ++unfinished_;
  LYNXDB_CHECK(unfinished_ > 0);  // This one is among them.
  if (progress.is_done()) --unfinished_;
  known = progress;
  progress::Progress more;
  *more.add_objects() = progress;
  return progress::append(*files_, options_.path, more);
}

Result<> ObjectLedger::postpone(const Progress& progress) {
  TRY(record(progress));
  Entry& entry = entries_.at(id_of(progress));
  if (entry.failures < 12) ++entry.failures;
  entry.retry_at = clock_->monotonic() + std::chrono::seconds(std::min(3600, 1 << entry.failures));
  return {};
}

Result<ObjectLedger::Scan> ObjectLedger::scan(s3::BucketReader& bucket) {
  for (auto& [id, entry] : entries_) entry.is_listed = false;
  Listing listing;
  std::string token;
  do {
    s3::BucketPage page = TRY(bucket.list(token));
    if (listing.scan.pages++ == 0) listing.began_ns = page.listed_ns.value_or(clock_->wall_ns());
    for (s3::BucketObject& object : page.objects)
      if (object.size_bytes > 0 && options_.wants(object.key)) observe(std::move(object), listing);
    token = std::move(page.next);
  } while (!token.empty());
  TRY(settle(listing));
  std::ranges::sort_heap(listing.scan.due, is_older);
  return std::move(listing.scan);
}

void ObjectLedger::observe(s3::BucketObject object, Listing& listing) {
  listing.newest_ns = std::max(listing.newest_ns, object.modified_ns);
  if (const auto found = entries_.find(id_of(progress_of(object))); found != entries_.end()) {
    Entry& entry = found->second;
    entry.is_listed = true;
    entry.progress.set_modified_ns(object.modified_ns);  // The same bytes may be uploaded again.
    if (entry.progress.is_done() || clock_->monotonic() < entry.retry_at) return;
  } else if (object.modified_ns < horizon_ns_) {
    ++listing.forgotten[object.modified_ns / kDayNs];
    return;
  } else {
    listing.oldest_new_ns = std::min(listing.oldest_new_ns, object.modified_ns);
  }
  std::vector<s3::BucketObject>& due = listing.scan.due;
  due.push_back(std::move(object));
  std::ranges::push_heap(due, is_older);
  if (due.size() <= options_.due_max) return;
  std::ranges::pop_heap(due, is_older);
  due.pop_back();
  listing.scan.has_more = true;
}

std::int64_t ObjectLedger::next_horizon(const Listing& listing) const {
  // Either time alone could be far ahead by mistake.
  const std::int64_t now_ns = std::min(listing.began_ns, listing.newest_ns);
  const std::int64_t limit_ns = now_ns - options_.lateness_max.count();
  std::int64_t next_ns = limit_ns / kHourNs * kHourNs;  // Each step rewrites the file.
  if (entries_.size() > options_.remembered_max) {
    std::vector<std::int64_t> times;
    for (const auto& [id, entry] : entries_) times.push_back(entry.progress.modified_ns());
    std::ranges::sort(times, std::greater());
    next_ns = std::max(next_ns, std::min(times[options_.remembered_max * 3 / 4], now_ns));
  }
  next_ns = std::min(next_ns, listing.oldest_new_ns);
  if (next_ns > std::max(limit_ns, horizon_ns_))
    options_.warn(
        fmt::format("there are more than {} recent objects, so new ones may be only {} minutes "
                    "late; split the prefix between several followers",
                    options_.remembered_max, (now_ns - next_ns) / (kHourNs / 60)));
  return std::max(next_ns, horizon_ns_);
}

Result<> ObjectLedger::settle(Listing& listing) {
  for (const auto& [day, count] : listing.forgotten) {
    const std::uint64_t known = forgotten_.contains(day) ? forgotten_.at(day) : 0;
    if (has_file_ && count > known)
      options_.warn(
          fmt::format("objects that appeared too late to be loaded: {}, last modified on {} (UTC); "
                      "load them without --follow",
                      count - known, date_of(day)));
  }
  const std::int64_t before_ns = std::exchange(horizon_ns_, next_horizon(listing));
  LYNXDB_CHECK(horizon_ns_ >= before_ns);  // Or forgotten objects would be loaded again.
  std::size_t vanished = 0;
  const std::size_t dropped = std::erase_if(entries_, [&](const auto& item) {
    const Entry& entry = item.second;
    if (!entry.progress.is_done()) {
      if (!entry.is_listed) ++vanished;
      return !entry.is_listed;
    }
    if (entry.progress.modified_ns() >= horizon_ns_) return false;
    if (entry.is_listed) ++listing.forgotten[entry.progress.modified_ns() / kDayNs];
    return true;
  });
  if (vanished > 0)
    options_.warn(fmt::format(
        "objects that were deleted, overwritten or excluded before they were fully loaded: {}",
        vanished));
  if (has_file_ && dropped == 0 && horizon_ns_ == before_ns && listing.forgotten == forgotten_)
    return {};
  forgotten_ = std::move(listing.forgotten);
  return rewrite();
}

}  // namespace lynxdb::follow
