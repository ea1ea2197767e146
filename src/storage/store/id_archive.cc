#include "storage/store/id_archive.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "platform/base/hash.h"
#include "platform/base/random_id.h"
#include "platform/base/rare_path.h"
#include "platform/io/whole_file.h"

namespace lynxdb::storage {
namespace {

// A merge holds the ids of up to two such runs in memory.
constexpr std::uint64_t kMergedRunBytesMax = std::uint64_t{64} << 20U;
constexpr std::size_t kSmallRunsMax = 8;
constexpr std::size_t kLargeRunsMax = 3;  // With one prefix.
constexpr std::size_t kPrefixBitsMax = 32;

std::string id_file_name(const metadata::IdRun& run) {
  return run.object_key.substr(run.object_key.rfind('/') + 1);
}

// The name is "ID.lxi" or "ID.PREFIX.lxi".
std::string id_prefix_of(const metadata::IdRun& run) {
  const std::string name = id_file_name(run);
  const std::size_t begin = name.find('.') + 1;
  return begin > name.rfind('.') ? "" : name.substr(begin, name.rfind('.') - begin);
}

// The smallest runs, as far as their sizes are alike, so that an id is rewritten only a few times.
std::vector<metadata::IdRun> smallest_runs(std::vector<metadata::IdRun> runs) {
  std::ranges::sort(runs, {}, &metadata::IdRun::size_bytes);
  std::size_t count = 2;
  for (std::uint64_t bytes = runs[0].size_bytes + runs[1].size_bytes; count < runs.size();
       ++count) {
    const std::uint64_t next = runs[count].size_bytes;
    if (next > 2 * bytes || bytes + next > kMergedRunBytesMax) break;
    bytes += next;
  }
  runs.resize(count);
  return runs;
}

}  // namespace

IdMerge plan_id_merge(const std::vector<metadata::IdRun>& runs) {
  std::map<std::string, std::vector<metadata::IdRun>> small;
  std::map<std::string, std::vector<metadata::IdRun>> large;
  for (const metadata::IdRun& run : runs)
    (run.size_bytes > kMergedRunBytesMax / 2 ? large : small)[id_prefix_of(run)].push_back(run);
  for (const auto& [prefix, alike] : small)
    if (alike.size() > (prefix.empty() ? kSmallRunsMax : 1)) return {smallest_runs(alike), prefix};
  for (auto& [prefix, alike] : large) {
    if (alike.size() <= kLargeRunsMax || prefix.size() >= kPrefixBitsMax) continue;
    std::ranges::sort(alike, {}, &metadata::IdRun::newest_ns);  // So that they expire together.
    return {{alike[0], alike[1]}, prefix, /*divides=*/true};
  }
  return {};
}

Result<metadata::CommitFlush> IdArchive::with_ids(metadata::CommitFlush flush) {
  const metadata::StatePtr state = metadata_.state();
  if (state->feature_level < base::FeatureLevel::kLevel11) return flush;
  std::vector<KnownId> ids;
  for (const auto& advance : flush.partitions)
    tail_.collect_ids(advance.partition, {advance.expected_offset, advance.flushed_offset}, ids);
  if (ids.empty()) return flush;
  if (state->records.list(metadata::kIdRunKind).size() >= metadata::kRecordsPerKindMax) {
    report(Error{ErrorCode::kOutOfBudget, "too many to keep: lower ingest.dedup_window"});
    return flush;
  }
  flush.changes.push_back(TRY(upload(std::move(ids), "")));
  return flush;
}

Result<metadata::RecordChange> IdArchive::upload(std::vector<KnownId> ids,
                                                 const std::string& prefix) {
  metadata::IdRun run{.object_key = context_.key_prefix + "_retries/" + base::random_id() +
                                    (prefix.empty() ? "" : "." + prefix) + ".lxi"};
  const std::int64_t now_ns = context_.options.now().latest_ns();
  for (KnownId& id : ids) {
    if (id.entry.appended_ns == 0) id.entry.appended_ns = now_ns;
    run.newest_ns = std::max(run.newest_ns, id.entry.appended_ns);
  }
  const std::string bytes = encode_id_run(std::move(ids));
  run.size_bytes = bytes.size();
  run.crc32c = base::crc32c(bytes);
  TRY(context_.objects.put(run.object_key, bytes));
  return put_id_run(run);
}

Result<std::optional<std::string>> IdArchive::download(const metadata::IdRun& run) {
  auto bytes = context_.objects.get(run.object_key, {.offset = 0, .size = run.size_bytes});
  if (bytes && !bytes->empty() && base::crc32c(*bytes) == run.crc32c)
    return std::optional(*std::move(bytes));
  if (!bytes && bytes.error().code != ErrorCode::kNotFound &&
      bytes.error().code != ErrorCode::kCorruption)
    return std::move(bytes).error();
  lost_.push_back(run);
  return std::optional<std::string>();
}

void IdArchive::start(bool has_log) { load(!has_log, !has_log); }

void IdArchive::load(bool downloads, bool is_starting_empty) {
  const metadata::StatePtr state = metadata_.state();
  const std::uint64_t revision = state->records.revision(metadata::kIdRunKind);
  if (revision == runs_->revision || revision == 0) return;
  // After a failure, the earlier runs stay: the missing one may be what they were merged into.
  const auto loaded = std::make_shared<IdRunFiles>(*runs_);
  report(try_load(*state, downloads, *loaded));
  loaded->is_partial = revision != loaded->revision && (is_starting_empty || loaded->is_partial);
  runs_ = loaded;
  tail_.set_id_runs(runs_);
}

Result<> IdArchive::try_load(const metadata::State& state, bool downloads, IdRunFiles& loaded) {
  io::FileSystem& files = context_.files;
  const std::string directory = context_.options.directory + "/ids";
  TRY(files.create_directories(directory));
  std::set<std::string> names;
  bool is_whole = true;
  for (const metadata::IdRun& run : metadata::id_runs(state.records)) {
    const std::string name = *names.insert(id_file_name(run)).first;
    if (loaded.by_name.contains(name)) continue;
    const std::string path = directory + "/" + name;
    auto file = IdRunFile::open(files, path);
    if (!file) {
      is_whole = is_whole && downloads;
      const auto bytes = downloads ? TRY(download(run)) : std::nullopt;
      if (!bytes) continue;
      TRY(io::replace_file(files, path, *bytes));
      file = IdRunFile::open(files, path);
    }
    loaded.by_name[name] = TRY(std::move(file));
  }
  if (!is_whole) return {};
  std::erase_if(loaded.by_name, [&](const auto& run) { return !names.contains(run.first); });
  for (const auto& [id, partition] : state.partitions) loaded.ends[id] = partition.flushed_offset;
  loaded.revision = state.records.revision(metadata::kIdRunKind);
  for (const std::string& name : TRY(files.list(directory)))
    if (!names.contains(name)) TRY(files.remove(directory + "/" + name));
  return {};
}

void IdArchive::maintain() {
  if (context_.options.clock->monotonic() < retry_at_) return;
  load(true);
  const StoreOptions& options = context_.options;
  if (options.clock->monotonic() >= retry_at_ && (!options.keeps_house || options.keeps_house()))
    report(tidy());
  lost_.clear();
}

Result<> IdArchive::merge(const IdMerge& plan, std::vector<metadata::RecordChange>& changes) {
  std::vector<KnownId> ids;
  for (const metadata::IdRun& run : plan.runs) {
    if (const auto bytes = TRY(download(run))) decode_id_run(*bytes, ids);
    changes.push_back(delete_id_run(run));
  }
  const std::int64_t since_ns = ids_known_since_ns(context_.options);
  std::erase_if(ids, [&](const KnownId& id) { return id.entry.appended_ns < since_ns; });
  if (ids.empty()) return {};
  base::reached<"retry ids: runs merged">();
  if (plan.divides) {
    const auto ones = std::ranges::partition(
        ids, [&](const KnownId& id) { return (id.key.low << plan.prefix.size()) >> 63U == 0; });
    changes.push_back(TRY(upload({ones.begin(), ones.end()}, plan.prefix + "1")));
    ids.erase(ones.begin(), ones.end());
  }
  changes.push_back(TRY(upload(std::move(ids), plan.divides ? plan.prefix + "0" : plan.prefix)));
  return {};
}

Result<> IdArchive::tidy() {
  const metadata::StatePtr state = metadata_.state();
  const std::uint64_t revision = state->records.revision(metadata::kIdRunKind);
  const auto now = context_.options.clock->monotonic();
  if (std::exchange(tidied_revision_, revision) == revision && now < tidy_at_ && lost_.empty())
    return {};
  tidy_at_ = now + std::chrono::seconds(5);
  std::vector<metadata::IdRun> runs = metadata::id_runs(state->records);
  const std::int64_t since_ns = ids_known_since_ns(context_.options);
  std::vector<metadata::RecordChange> changes;
  std::erase_if(runs, [&](const metadata::IdRun& run) {
    const bool is_lost =
        std::ranges::count(lost_, run.object_key, &metadata::IdRun::object_key) > 0;
    if (is_lost || run.newest_ns < since_ns) changes.push_back(delete_id_run(run));
    return is_lost || run.newest_ns < since_ns;
  });
  TRY(merge(plan_id_merge(runs), changes));
  if (changes.empty()) return {};
  TRY(change_records(metadata_, std::move(changes)));
  for (const metadata::IdRun& run : lost_)
    context_.options.log(
        Severity::kError,
        run.object_key +
            " is missing or damaged, so retries of the batches that it listed may be stored again");
  load(true);
  return {};
}

void IdArchive::report(const Result<>& done) {
  if (done || done.error().code == ErrorCode::kCancelled) return;
  retry_at_ = context_.options.clock->monotonic() + std::chrono::seconds(5);
  if (std::exchange(failure_, done.error().message) != done.error().message)
    context_.options.log(Severity::kWarning, "retry ids: " + failure_);
}

}  // namespace lynxdb::storage
