#include "consensus/metadata/records.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "consensus/metadata/apply_cluster.h"
#include "consensus/metadata/metadata_store.h"
#include "consensus/metadata/search_changes.h"
#include "consensus/metadata/segment_codec.h"

namespace lynxdb::metadata {

struct Records::Tables {
  // Stays when its last record goes, so that its revision never falls.
  struct Table {
    std::uint64_t revision = 0;
    std::vector<RecordPtr> records;
  };

  std::uint64_t revision = 0;
  std::uint64_t durable_revision = 0;
  std::map<std::string, Table, std::less<>> by_kind;
};

namespace {

constexpr std::size_t kKindBytesMax = 64;

using RecordKey = std::pair<std::string_view, std::string_view>;

RecordKey record_key(const RecordPtr& record) { return {record->name, record->audience}; }

struct RecordUsage {
  std::size_t count = 0;
  std::size_t bytes = 0;

  // `divisor`: it may use this fraction of the kind's quota.
  Result<> add(const Record& record, std::size_t divisor, std::string_view whose) {
    ++count;
    bytes += record.name.size() + record.audience.size() + record.body.size();
    const std::size_t count_max = kRecordsPerKindMax / divisor;
    const std::size_t bytes_max = kRecordBytesPerKindMax / divisor;
    if (count <= count_max && bytes <= bytes_max) return {};
    return Error{ErrorCode::kConflict,
                 fmt::format("the '{}' quota{} is exceeded: at most {} entries and {} KB",
                             record.kind, whose, count_max, bytes_max / 1024),
                 "delete some first"};
  }
};

Result<> check_record_quota(std::span<const RecordPtr> records) {
  RecordUsage total;
  RecordUsage restricted;
  std::map<std::string_view, RecordUsage> by_audience;
  for (const RecordPtr& record : records) {
    TRY(total.add(*record, 1, ""));
    if (record->audience.empty()) continue;
    TRY(by_audience[record->audience].add(*record, 10, " of this audience"));
    TRY(restricted.add(*record, 2, " of restricted keys"));
  }
  return {};
}

Result<> check_record_changes(const Records& records, std::span<const RecordChange> changes) {
  std::set<std::tuple<std::string_view, std::string_view, std::string_view>> seen;
  for (const RecordChange& one : changes) {
    const Record& record = one.record;
    const auto refuse = [&](std::string_view why) {
      return conflict(fmt::format("{} '{}' {}", record.kind, record.name, why));
    };
    if (record.kind.empty() || record.kind.size() > kKindBytesMax)
      return refuse("has an invalid kind");
    if (record.body.size() > kRecordBodyBytesMax) return refuse("is too large");
    if (!seen.emplace(record.kind, record.name, record.audience).second)
      return refuse("appears twice in one change");
    const RecordPtr stored = records.find(record.kind, record.name, record.audience);
    if (one.expected && *one.expected != (stored ? stored->revision : 0))
      return refuse("was changed concurrently");
  }
  return {};
}

}  // namespace

const Records::Tables& Records::tables() const {
  static const Tables empty;
  return tables_ ? *tables_ : empty;
}

std::span<const RecordPtr> Records::list(std::string_view kind) const {
  const auto found = tables().by_kind.find(kind);
  if (found == tables().by_kind.end()) return {};
  return found->second.records;
}

RecordPtr Records::find(std::string_view kind, std::string_view name,
                        std::string_view audience) const {
  const std::span<const RecordPtr> records = list(kind);
  const RecordKey key{name, audience};
  const auto found = std::ranges::lower_bound(records, key, {}, record_key);
  return found != records.end() && record_key(*found) == key ? *found : nullptr;
}

std::uint64_t Records::revision() const { return tables().revision; }

std::uint64_t Records::revision(std::string_view kind) const {
  const auto found = tables().by_kind.find(kind);
  return found == tables().by_kind.end() ? 0 : found->second.revision;
}

std::uint64_t Records::durable_revision() const { return tables().durable_revision; }

Result<Records> Records::with(std::span<const RecordChange> changes) const {
  TRY(check_record_changes(*this, changes));
  const auto next = std::make_shared<Tables>(tables());
  const std::uint64_t assigned = revision() + 1;
  if (assigned == 0) return conflict("record revisions are exhausted");
  // A migration may have left a kind above its quota, and deletes must still work then.
  std::set<std::string_view> written;
  for (const RecordChange& one : changes) {
    const auto record = std::make_shared<Record>(one.record);
    const RecordPtr stored = find(record->kind, record->name, record->audience);
    const bool puts = one.action == RecordChange::Action::kPut;
    if (!puts && (!stored || one.action == RecordChange::Action::kCheck)) continue;
    Tables::Table& table = next->by_kind[record->kind];
    record->revision = table.revision = next->revision = assigned;
    if ((puts && !record->is_transient) || (stored && !stored->is_transient))
      next->durable_revision = assigned;
    auto at = std::ranges::lower_bound(table.records, record_key(record), {}, record_key);
    if (stored) at = table.records.erase(at);
    if (!puts) continue;
    table.records.insert(at, record);
    written.insert(one.record.kind);
  }
  for (const auto& [kind, table] : next->by_kind)
    if (written.contains(kind)) TRY(check_record_quota(table.records));
  return Records(next);
}

Records Records::with_kind(std::string_view kind, std::vector<RecordPtr> records) const {
  const auto next = std::make_shared<Tables>(tables());
  next->durable_revision = ++next->revision;
  std::ranges::sort(records, {}, record_key);
  next->by_kind[std::string(kind)] = {next->revision, std::move(records)};
  return Records(next);
}

Records Records::without_transient() const {
  const auto kept = std::make_shared<Tables>(tables());
  for (auto& [kind, table] : kept->by_kind)
    std::erase_if(table.records, [](const RecordPtr& record) { return record->is_transient; });
  return Records(kept);
}

void Records::encode(std::string& out) const {
  base::FieldWriter write{out};
  write(revision(), durable_revision(), tables().by_kind.size());
  for (const auto& [kind, table] : tables().by_kind) {
    write(kind, table.revision, table.records.size());
    for (const RecordPtr& record : table.records) write(*record, record->revision);
  }
}

Records Records::decode(base::ByteReader& in) {
  const auto read = std::make_shared<Tables>();
  read->revision = in.varint();
  read->durable_revision = in.varint();
  if (read->durable_revision > read->revision) in.fail();
  std::string_view previous;
  for (std::size_t kinds = read_count(in); kinds > 0 && !in.failed(); --kinds) {
    const std::string_view kind = in.string();
    Tables::Table& table = read->by_kind[std::string(kind)];
    table.revision = in.varint();
    if (kind <= previous || kind.size() > kKindBytesMax || table.revision > read->revision)
      in.fail();
    previous = kind;
    for (std::size_t left = read_count(in); left > 0 && !in.failed(); --left) {
      const auto record = std::make_shared<Record>(Record{.kind = std::string(kind)});
      base::FieldReader{in}(*record, record->revision);
      const bool is_sorted =
          table.records.empty() || record_key(table.records.back()) < record_key(record);
      if (!is_sorted || record->revision == 0 || record->revision > table.revision) in.fail();
      table.records.push_back(record);
    }
  }
  return Records(read);
}

void put_record_changes(std::span<const RecordChange> changes, std::string& out) {
  base::FieldWriter{out}(changes);
}

Result<> change(State& state, const ChangeRecords& command) {
  if (state.feature_level < base::FeatureLevel::kShipperEvents)
    return conflict("records need feature level 8");
  if (state.feature_level < base::FeatureLevel::kLevel9)
    for (const RecordChange& one : command.changes)
      if (!one.record.ownership.empty()) return conflict("authors need feature level 9");
  if (state.feature_level < base::FeatureLevel::kLevel11)
    for (const RecordChange& one : command.changes)
      if (!one.record.attributes.empty()) return conflict("attributes need feature level 11");
  state.records = TRY(state.records.with(command.changes));
  return apply_carried_searches(state, command.changes);
}

Result<StatePtr> change_records(MetadataStore& store, std::vector<RecordChange> changes) {
  const Command command = ChangeRecords{std::move(changes)};
  std::string bytes;
  encode(command, bytes);
  if (bytes.size() > store.command_bytes_max())
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("one change is limited to {} KB", store.command_bytes_max() / 1024),
                 "split it into smaller changes"};
  return store.propose(command);
}

}  // namespace lynxdb::metadata
