#include "storage/segment/summary/copy_finder.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "data/event/stream_marks.h"
#include "storage/segment/encoding/prefetch.h"
#include "storage/segment/segment_reader.h"
#include "storage/segment/summary/table.h"

namespace lynxdb::segment::summary {
namespace {

// A late entry must not stretch its stream's range over all the time since.
constexpr std::uint64_t kStreamGapNs = 600'000'000'000;
constexpr std::size_t kStreamRangesMax = 1U << 16U;
constexpr std::size_t kCopyRangesMax = 256;
constexpr std::size_t kComparedEntriesMax = 2'000'000;

// What a value of event::kAttachedNames says about the fields that identify a pushed entry.
struct EntryFields {
  explicit EntryFields(std::string_view names) {
    event::for_each_entry(names, [this](std::string_view entry) {
      if (!event::is_mark_entry(entry)) return;
      const event::Mark kind = event::kind_of_mark(entry);
      is_pushed = is_pushed || kind == event::Mark::kClasses;
      if (event::is_about_field(kind))
        (kind == event::Mark::kAdded ? added : labels).push_back(event::text_of_mark(entry));
    });
    event::for_each_entry(names, [this](std::string_view entry) {
      if (is_pushed && !event::is_mark_entry(entry) && std::ranges::count(labels, entry) == 0 &&
          std::ranges::count(added, entry) == 0)
        metadata.push_back(entry);
    });
  }

  bool is_pushed = false;
  std::vector<std::string_view> labels;
  std::vector<std::string_view> added;
  std::vector<std::string_view> metadata;
};

std::uint64_t hash_of_text(const event::Column& column, std::size_t row) {
  const event::ValueView value = column.view(row);
  if (value.is_null()) return 0;
  if (value.type() != event::Type::kString) return base::xxh3(event::text(value));
  return value.as_string().empty() ? 0 : base::xxh3(value.as_string());
}

// hash_of_text(), once for each entry of a dictionary.
class TextHashes {
 public:
  explicit TextHashes(const event::Column& column) : column_(column) {
    if (column.kind() != event::Kind::kDictionary || column.has_nulls()) return;
    for (std::size_t i = 0; i < column.dictionary()->size(); ++i)
      of_entries_.push_back(hash_of_text(*column.dictionary(), i));
  }
  std::uint64_t of(std::size_t row) const {
    return of_entries_.empty() ? hash_of_text(column_, row) : of_entries_[column_.codes()[row]];
  }

 private:
  const event::Column& column_;
  std::vector<std::uint64_t> of_entries_;
};

// For each row a hash of the tenant and these fields, or 0 unless it is pushed. Shippers may order
// and spell names differently, so only the values count. Empty if no row is pushed.
std::vector<std::uint64_t> hash_fields(const event::EventBatch& batch,
                                       const event::NameLists& names,
                                       std::span<const EntryFields> forms,
                                       std::vector<std::string_view> EntryFields::* fields) {
  if (std::ranges::none_of(forms, &EntryFields::is_pushed)) return {};
  const event::ColumnPtr* const tenants = batch.find("tenant");
  std::map<const event::Column*, TextHashes> all;
  std::vector<std::vector<const TextHashes*>> columns(forms.size());
  for (std::size_t i = 0; i < forms.size(); ++i) {
    const auto add = [&](const event::ColumnPtr* column) {
      if (column != nullptr)
        columns[i].push_back(&all.try_emplace(column->get(), **column).first->second);
    };
    add(tenants);
    for (const std::string_view name : forms[i].*fields) add(batch.find(name));
  }
  std::vector<std::uint64_t> hashes(batch.rows());
  for (std::size_t row = 0; row < hashes.size(); ++row) {
    if (!forms[names.list_of_row[row]].is_pushed) continue;
    for (const TextHashes* column : columns[names.list_of_row[row]]) hashes[row] += column->of(row);
    hashes[row] |= 1U;
  }
  return hashes;
}

bool differ_only_in_id(const event::EventBatch& batch, std::size_t a, std::size_t b) {
  return std::ranges::all_of(batch.fields(), [&](const event::Field& field) {
    return field.name == event::kId ||
           (field.name.starts_with('\x01') && field.name != event::kAttachedNames) ||
           pack_value(field.column->view(a)) == pack_value(field.column->view(b));
  });
}

event::NameLists name_lists_of(const event::EventBatch& batch) {
  return {batch.column(event::kAttachedNames), batch.rows()};
}

}  // namespace

void CopyFinder::begin_stripe() {
  if (2 * oldest_.size() >= entries_.size()) return;
  entries_ = {};
  for (const std::uint64_t entry : oldest_) entries_.of(entry);
}

std::vector<std::uint32_t> CopyFinder::add(const event::EventBatch& batch) {
  const event::NameLists names = name_lists_of(batch);
  const std::vector<EntryFields> forms(names.lists.begin(), names.lists.end());
  const auto streams = hash_fields(batch, names, forms, &EntryFields::labels);
  if (streams.empty()) return {};
  continue_part(nullptr);
  const std::span<const std::int64_t> times = (*batch.find(event::kTime))->int_values();
  note_streams(times, streams);
  std::vector<std::uint64_t> hashes = hash_fields(batch, names, forms, &EntryFields::metadata);
  const event::ColumnPtr* const lines = batch.find(event::kRaw);
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    if (streams[row] == 0) continue;
    if (lines != nullptr) prefetch_text((*lines)->string_values(), row);
    hashes[row] += base::mix64(streams[row] + static_cast<std::uint64_t>(times[row])) +
                   (lines != nullptr ? hash_of_text(**lines, row) : 0);
  }
  const std::uint32_t earlier = entries_.size();
  std::vector<std::uint32_t> first_rows;  // Of the entries from `earlier` on.
  std::vector<std::uint32_t> copies;
  for (std::uint32_t row = 0; row < batch.rows(); ++row) {
    if (streams[row] == 0) continue;
    if (row + 16 < hashes.size()) entries_.prefetch(hashes[row + 16]);
    const std::uint64_t entry = hashes[row];
    const std::uint32_t number = entries_.of(entry);
    if (number == earlier + first_rows.size()) {
      first_rows.push_back(row);
      if (times[row] < oldest_ns_) oldest_.clear();
      oldest_ns_ = std::min(oldest_ns_, times[row]);
      if (times[row] == oldest_ns_) oldest_.push_back(entry);
    } else if (number >= earlier && differ_only_in_id(batch, first_rows[number - earlier], row)) {
      copies.push_back(row);
      found_.marked.push_back({times[row], times[row]});
    } else {
      found_.unchecked.push_back({times[row], times[row]});
    }
  }
  for (event::StreamTimes* list : {&found_.marked, &found_.unchecked})
    event::join_ranges(*list, 0, kCopyRangesMax);
  return copies;
}

Result<> CopyFinder::copy(const SegmentReader& reader, std::size_t row_group,
                          const CopyTimes& input) {
  const std::vector<std::string> list_field{std::string(event::kAttachedNames)};
  const event::EventBatch lists = TRY(reader.read(row_group, list_field));
  const event::NameLists names = name_lists_of(lists);
  const std::vector<EntryFields> forms(names.lists.begin(), names.lists.end());
  if (std::ranges::none_of(forms, &EntryFields::is_pushed)) return {};
  std::set<std::string_view> fields{event::kTime, "tenant"};
  for (const EntryFields& form : forms) fields.insert(form.labels.begin(), form.labels.end());
  const event::EventBatch batch =
      TRY(reader.read(row_group, std::vector<std::string>(fields.begin(), fields.end())));
  const event::ColumnPtr* const times = batch.find(event::kTime);
  if (times == nullptr || (*times)->int_values().size() != lists.rows())
    return Error{ErrorCode::kCorruption, "a row group has rows without a time"};
  continue_part(&reader);
  note_streams((*times)->int_values(), hash_fields(batch, names, forms, &EntryFields::labels));
  const RowGroup& group = reader.footer().row_groups[row_group];
  const event::StreamRange range{group.time_min_ns, group.time_max_ns};
  event::add_overlaps(input.marked, {&range, 1}, found_.marked);
  event::add_overlaps(input.unchecked, {&range, 1}, found_.unchecked);
  return {};
}

// Rows come newest first.
void CopyFinder::note_streams(std::span<const std::int64_t> times,
                              std::span<const std::uint64_t> streams) {
  Numbering<std::uint64_t> numbers;
  std::vector<std::size_t> latest;  // Each stream's place in part_.
  for (std::size_t row = 0; row < streams.size(); ++row) {
    if (streams[row] == 0) continue;
    const std::uint32_t number = numbers.of(streams[row]);
    if (number == latest.size()) latest.push_back(SIZE_MAX);
    std::size_t& at = latest[number];
    if (at == SIZE_MAX ||
        static_cast<std::uint64_t>(part_[at].first_ns) - static_cast<std::uint64_t>(times[row]) >
            kStreamGapNs) {
      at = part_.size();
      part_.push_back({times[row], times[row], static_cast<std::uint32_t>(streams[row])});
    }
    part_[at].first_ns = times[row];
  }
}

void CopyFinder::continue_part(const SegmentReader* origin) {
  if (std::exchange(origin_, origin) != origin || entries_.size() > kComparedEntriesMax ||
      part_.size() > 4 * kStreamRangesMax)
    end_part();
}

void CopyFinder::end_part() {
  event::join_ranges(part_, kStreamGapNs);
  event::add_overlaps(found_.streams, part_, found_.unchecked);
  found_.streams.insert(found_.streams.end(), part_.begin(), part_.end());
  event::join_ranges(found_.streams, kStreamGapNs, kStreamRangesMax);
  if (found_.streams.size() > kStreamRangesMax) {
    found_.streams.resize(1);
    found_.unchecked = {{INT64_MIN, INT64_MAX}};
  }
  for (event::StreamTimes* list : {&found_.marked, &found_.unchecked})
    event::join_ranges(*list, 0, kCopyRangesMax);
  part_.clear();
  entries_ = {};
  oldest_.clear();
}

CopyTimes CopyFinder::finish() {
  end_part();
  return std::move(found_);
}

}  // namespace lynxdb::segment::summary
