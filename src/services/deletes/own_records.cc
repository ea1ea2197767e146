#include "services/deletes/own_records.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "consensus/metadata/immutable.h"
#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "services/auth/audit_log.h"
#include "services/deletes/steps.h"
#include "storage/store/object_source.h"
#include "storage/store/store.h"

namespace lynxdb::deletes {
namespace {

constexpr std::array kOwnIndexes{auth::kAuditIndex, auth::kAlertsIndex};

// Not the others, or whoever may delete events could hide their own name in the audit log.
bool may_quote_events(std::string_view field) {
  constexpr auto kFields =
      std::to_array<std::string_view>({"query", "parameters", "reason", "target", "before", "after",
                                       "silence", "labels", "value", "detail"});
  return std::ranges::find(kFields, field.substr(0, field.find('.'))) != kFields.end();
}

std::vector<event::JsonMember> members_of_record(std::string_view line) {
  auto members = event::read_json_object(line, event::RepeatedMember::kLastWins);
  return members ? *std::move(members) : std::vector<event::JsonMember>();
}

std::string redact_record(const ErasedValues& values, std::string_view line) {
  event::JsonObject out;
  bool has_changed = false;
  for (const event::JsonMember& member : members_of_record(line)) {
    if (member.value.type() != event::Type::kString || !may_quote_events(member.name)) {
      out.name(member.name).raw(member.json);
      continue;
    }
    const std::string text = values.redact(member.value.as_string());
    has_changed = has_changed || text != member.value.as_string();
    out.member(member.name, text);
  }
  return has_changed ? out.finish() : std::string(line);
}

event::EventBatch redact_records(const ErasedValues& values, const event::EventBatch& records) {
  event::EventBatch result = records;
  for (const event::Field& field : records.fields()) {
    const bool is_line = field.name == event::kRaw;
    if (!is_line && !may_quote_events(field.name)) continue;
    event::ColumnBuilder column;
    for (std::size_t row = 0; row < records.rows(); ++row) {
      const event::ValueView value = field.column->view(row);
      if (value.type() != event::Type::kString)
        column.append(value);
      else if (is_line)
        column.append_string(redact_record(values, value.as_string()));
      else
        column.append_string(values.redact(value.as_string()));
    }
    result.set(field.name, column.finish());
  }
  return result;
}

// The flushed records of one index whose line satisfies a test.
class RecordSelector {
 public:
  using Test = std::function<bool(std::string_view line)>;

  RecordSelector(const metadata::State& state, std::string_view index)
      : all_{.filter = {.index = std::string(index),
                        .text = "| search *",
                        .level = state.feature_level,
                        .ends = flushed_offsets(state)}},
        selector_(scan::DeleteMatcher::compile(all_.filter).value()) {}

  std::vector<metadata::SegmentPtr> segments(const metadata::State& state,
                                             metadata::SegmentId first = {}) {
    all_.next_segment = first;
    return unchecked_segments(state, all_);
  }

  storage::MatchRows match(Test test) {
    storage::MatchRows match = selector_.match();
    match.rows = [test = std::move(test), flushed = match.rows](
                     const storage::SegmentReaderPtr& reader,
                     std::size_t group) -> Result<segment::RowIds> {
      segment::RowIds rows = TRY(flushed(reader, group));
      const std::vector<std::string> raw{std::string(event::kRaw)};
      const event::EventBatch records = TRY(reader->read(group, raw));
      const event::ColumnPtr* lines = records.find(event::kRaw);
      std::erase_if(rows, [&](std::uint32_t row) {
        return lines == nullptr || !test(event::text((*lines)->view(row)));
      });
      return rows;
    };
    return match;
  }
  storage::MatchRows match(const ErasedValues& values) {
    return match([&values](std::string_view line) { return redact_record(values, line) != line; });
  }

 private:
  metadata::Delete all_;
  RowSelector selector_;
};

}  // namespace

Result<ErasedValues> erased_labels(const EraserParts& parts, const metadata::DeleteFilter& filter) {
  const metadata::StatePtr state = parts.metadata.state();
  io::ObjectStore& objects = parts.store.erasure().objects();
  std::set<ErasedValues::Label> labels;
  const auto collect = [&](std::string_view line) {
    for (const event::JsonMember& member : members_of_record(line))
      if (member.name == "labels")
        for (const event::JsonMember& label : members_of_record(event::text(member.value)))
          if (std::string value = event::text(label.value); value != kRedacted)
            labels.insert({label.name, std::move(value)});
    return false;
  };
  RecordSelector records(*state, auth::kAlertsIndex);
  if (filter.index != auth::kAlertsIndex)
    for (const metadata::SegmentPtr& segment : records.segments(*state))
      TRY(find_matching_rows(storage::object_source(objects, *segment), records.match(collect)));
  return ErasedValues::of_labels(filter, std::vector(labels.begin(), labels.end()),
                                 {*state, objects});
}

Result<bool> has_own_records_with(const EraserParts& parts, const ErasedValues& values) {
  const metadata::StatePtr state = parts.metadata.state();
  for (const std::string_view index : kOwnIndexes) {
    if (is_immutable(state->records, index)) continue;
    RecordSelector records(*state, index);
    const std::vector<bool> is_affected =
        TRY(parts.store.erasure().find_affected(records.segments(*state), records.match(values)));
    if (std::ranges::count(is_affected, true) > 0) return true;
  }
  return false;
}

// As in a delete's rewrite, whatever a merge moves gets a higher id and is met again.
Result<> redact_own_records(const EraserParts& parts, const ErasedValues& values,
                            bool removes_leftovers) {
  const storage::Erasure& erasure = parts.store.erasure();
  const auto edit = [&](const event::EventBatch& batch) { return redact_records(values, batch); };
  for (const std::string_view index : kOwnIndexes) {
    for (metadata::SegmentId next;;) {
      const metadata::StatePtr state = parts.metadata.state();
      if (!state->segments.indexes().contains(std::string(index)) ||
          is_immutable(state->records, index))
        break;
      RecordSelector records(*state, index);
      const std::vector<metadata::SegmentPtr> segments = records.segments(*state, next);
      const storage::MatchRows match = records.match(values);
      if (segments.empty()) {
        if (removes_leftovers) TRY(erasure.remove_unlisted(std::string(index), {match}, *state));
        break;
      }
      const std::vector<bool> is_affected = TRY(erasure.find_affected(segments, match));
      for (std::size_t i = 0; i < segments.size(); ++i)
        if (is_affected[i]) TRY(erasure.edit(*segments[i], edit));
      next = segments.back()->id.next();
    }
  }
  return {};
}

}  // namespace lynxdb::deletes
