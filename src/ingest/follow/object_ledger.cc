#include "ingest/follow/object_ledger.h"

#include <algorithm>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "ingest/progress/progress_file.h"
#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/s3/digest.h"
#include "platform/s3/sigv4.h"

namespace lynxdb::follow {
namespace {

constexpr std::int64_t kDayNs = 86'400'000'000'000;
constexpr std::int64_t kGoneObjectKeptNs = 30 * kDayNs;
constexpr auto kRemedy =
    "start with a new --state-dir, and pass --since to skip what is already stored";

std::uint64_t shard_of(std::uint64_t key_hash) { return key_hash >> 56U; }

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
  std::map<Id, s3::BucketObject> unknown;  // Due unless a shard has them.
  std::vector<Id> loaded;                  // For the shards.
  std::set<Id> of_tidied_shard;
};

Result<ObjectLedger> ObjectLedger::open(Options options, io::FileSystem& files,
                                        const base::Clock& clock) {
  ObjectLedger ledger(std::move(options), files, clock);
  // Runs that are too short for 256 scans must not all tidy the same shards.
  ledger.tidied_shard_ = static_cast<std::uint8_t>(stable_hash(std::to_string(clock.wall_ns())));
  const auto saved =
      TRY(progress::load(files, ledger.options_.path, progress::read_old_ledger, kRemedy));
  if (!saved) return ledger;  // Saved by the first scan, so a failed start does not fix `since_ns`.
  ledger.horizon_ns_ = saved->horizon_ns();
  // Only --since can have put a horizon in the future.
  ledger.options_.since_ns =
      ledger.horizon_ns_ > clock.wall_ns() ? ledger.horizon_ns_ : saved->since_ns();
  ledger.forgotten_.insert(saved->forgotten_by_day().begin(), saved->forgotten_by_day().end());
  for (const progress::Object& object : saved->objects())
    ledger.entries_[id_of(object)].progress = object;
  TRY(ledger.rewrite());
  return ledger;
}

Result<> ObjectLedger::rewrite() {
  progress::Progress all;
  all.set_since_ns(options_.since_ns);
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
    ++listing.scan.pages;
    for (s3::BucketObject& object : page.objects)
      if (object.size_bytes > 0) observe(std::move(object), listing);
    token = std::move(page.next);
    if (token.empty() || listing.unknown.size() > options_.remembered_max) TRY(look_up(listing));
    if (listing.loaded.size() > 10 * options_.remembered_max)
      TRY(move_to_shards(std::exchange(listing.loaded, {})));
  } while (!token.empty());
  TRY(forget_gone(listing));
  ++tidied_shard_;
  TRY(settle(listing));
  std::ranges::sort_heap(listing.scan.due, is_older);
  return std::move(listing.scan);
}

void ObjectLedger::observe(s3::BucketObject object, Listing& listing) {
  const Id id = id_of(progress_of(object));
  if (shard_of(id.first) == tidied_shard_) listing.of_tidied_shard.insert(id);
  const bool is_wanted = options_.wants(object.key);
  if (const auto found = entries_.find(id); found != entries_.end()) {
    Entry& entry = found->second;
    entry.is_listed = is_wanted;
    entry.progress.set_modified_ns(object.modified_ns);  // The same bytes may be uploaded again.
    if (is_wanted && !entry.progress.is_done() && clock_->monotonic() >= entry.retry_at)
      add_due(std::move(object), listing.scan);
  } else if (object.modified_ns < horizon_ns_) {
    listing.loaded.push_back(id);  // Even if it is excluded now.
    if (is_wanted) ++listing.forgotten[object.modified_ns / kDayNs];
  } else if (is_wanted && object.modified_ns >= options_.since_ns) {
    listing.unknown.emplace(id, std::move(object));
  }
}

void ObjectLedger::add_due(s3::BucketObject object, Scan& scan) const {
  std::vector<s3::BucketObject>& due = scan.due;
  due.push_back(std::move(object));
  std::ranges::push_heap(due, is_older);
  if (due.size() <= options_.due_max) return;
  std::ranges::pop_heap(due, is_older);
  due.pop_back();
  scan.has_more = true;
}

std::string ObjectLedger::shard_path(const Id& id) const {
  return fmt::format("{}-{:02x}", options_.path, shard_of(id.first));
}

Result<progress::Progress> ObjectLedger::read_shard(const Id& id) const {
  auto shard = TRY(progress::load(*files_, shard_path(id), progress::read_old_ledger, kRemedy));
  return std::move(shard).value_or(progress::Progress());
}

Result<> ObjectLedger::look_up(Listing& listing) const {
  auto& unknown = listing.unknown;
  while (!unknown.empty()) {
    const Id first = unknown.begin()->first;
    const progress::Progress shard = TRY(read_shard(first));
    for (const progress::Object& object : shard.objects()) unknown.erase(id_of(object));
    while (!unknown.empty() && shard_of(unknown.begin()->first.first) == shard_of(first.first))
      add_due(std::move(unknown.extract(unknown.begin()).mapped()), listing.scan);
  }
  return {};
}

Result<> ObjectLedger::move_to_shards(std::vector<Id> ids) {
  std::ranges::sort(ids);
  for (auto id = ids.begin(); id != ids.end();) {
    const Id first = *id;
    progress::Progress shard = TRY(read_shard(first));
    for (; id != ids.end() && shard_of(id->first) == shard_of(first.first); ++id) {
      progress::Object& object = *shard.add_objects();
      object.set_key_hash(id->first);
      object.set_version_hash(id->second);
    }
    TRY(progress::replace(*files_, shard_path(first), shard));
  }
  return {};
}

// Not at once: an object that is restored or uploaded again would be loaded twice.
Result<> ObjectLedger::forget_gone(const Listing& listing) const {
  const Id first{std::uint64_t{tidied_shard_} << 56U, 0};
  const progress::Progress shard = TRY(read_shard(first));
  const std::int64_t now_ns = clock_->wall_ns();
  progress::Progress kept;
  for (progress::Object object : shard.objects()) {
    if (listing.of_tidied_shard.contains(id_of(object)))
      object.clear_gone_ns();
    else if (object.gone_ns() == 0)
      object.set_gone_ns(now_ns);
    else if (object.gone_ns() < now_ns - kGoneObjectKeptNs)
      continue;
    *kept.add_objects() = std::move(object);
  }
  if (kept.SerializeAsString() == shard.SerializeAsString()) return {};
  return progress::replace(*files_, shard_path(first), kept);
}

Result<> ObjectLedger::settle(Listing& listing) {
  for (const auto& [day, count] : listing.forgotten) {
    const std::uint64_t known = forgotten_.contains(day) ? forgotten_.at(day) : 0;
    if (count > known)
      options_.warn(
          fmt::format("objects that appeared too late to be loaded: {}, last modified on {} (UTC); "
                      "load them without --follow",
                      count - known, date_of(day)));
  }
  const bool is_full = entries_.size() > options_.remembered_max;
  for (const auto& [id, entry] : entries_)
    if (is_full && entry.progress.is_done()) listing.loaded.push_back(id);
  TRY(move_to_shards(std::move(listing.loaded)));  // Before the ledger forgets them.
  std::size_t vanished = 0;
  const std::size_t dropped = std::erase_if(entries_, [&](const auto& item) {
    const Entry& entry = item.second;
    if (entry.progress.is_done()) return is_full;
    if (!entry.is_listed) ++vanished;
    return !entry.is_listed;
  });
  if (vanished > 0)
    options_.warn(fmt::format(
        "objects that were deleted, overwritten or excluded before they were fully loaded: {}",
        vanished));
  if (has_file_ && dropped == 0 && horizon_ns_ == 0) return {};
  horizon_ns_ = 0;
  forgotten_.clear();
  return rewrite();
}

}  // namespace lynxdb::follow
