#include "query/elastic/query/object_members.h"

#include <fmt/format.h>

#include <set>

#include "platform/base/ascii.h"

namespace lynxdb::elastic {
namespace {

constexpr std::size_t kMemberSampleEvents = 10'000;

// Patterns cannot be quoted, so characters that need quotes become wildcards. Other fields that
// match are ignored later.
std::string member_pattern(std::string_view object) {
  std::string pattern = "*";
  for (const char c : object) {
    if (base::is_alphanumeric(c) || c == '_')
      pattern += c;
    else if (pattern.back() != '*')
      pattern += '*';
  }
  return pattern + ".*";
}

// Marks the rows that have the field, and returns whether any of them was not marked before.
bool cover_rows_with(const event::Column& field, std::vector<bool>& is_covered) {
  bool has_news = false;
  for (std::size_t row = 0; row < is_covered.size(); ++row) {
    if (is_covered[row] || field.is_null(row)) continue;
    is_covered[row] = true;
    has_news = true;
  }
  return has_news;
}

// A member is added only for a row that the others miss, so one is usually enough.
void cover_rows(const event::EventBatch& batch, const std::string& prefix,
                std::set<std::string>& members) {
  std::vector<bool> is_covered(batch.rows());
  for (const event::Field& field : batch.fields())
    if (members.contains(field.name)) cover_rows_with(*field.column, is_covered);
  for (const event::Field& field : batch.fields())
    if (field.name.starts_with(prefix) && cover_rows_with(*field.column, is_covered))
      members.insert(field.name);
}

}  // namespace

Result<std::vector<std::string>> find_members(const std::string& object,
                                              const IndexPattern& pattern, const TimeRange& range,
                                              Events& events) {
  const std::string prefix = object + ".";
  const std::string commands = fmt::format("| fields _time, {}", member_pattern(object));
  std::set<std::string> members;
  const auto listed = [&] { return std::vector(members.begin(), members.end()); };
  const auto take = [&](const event::EventBatch& batch) -> Result<> {
    cover_rows(batch, prefix, members);
    return {};
  };
  const Condition all = all_of({pattern.condition, Condition::during(range)});
  const Selection selection(pattern.from_clause, all);
  if (selection.range.is_empty()) return listed();
  // Most names are plain fields.
  const Events::Fields any =
      TRY(events.other_fields(selection.text, selection.range, prefix, {}, 1));
  if (any.is_complete && any.examples.empty()) return listed();
  TRY(selection.run(events, fmt::format("| head {} {}", kMemberSampleEvents, commands), take));
  const Condition others = all_of({all, negation(field_or_members(object, listed()))});
  TRY(Selection(pattern.from_clause, others).run(events, commands, take));
  return listed();
}

}  // namespace lynxdb::elastic
