#include "services/deletes/erased_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cctype>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "platform/base/parallel.h"
#include "services/deletes/filter_literals.h"
#include "services/deletes/steps.h"
#include "storage/store/object_source.h"

namespace lynxdb::deletes {
namespace {

using Values = std::vector<ErasedValues::Value>;

// It must not quote the label. The values of a filter are checked before its delete is accepted.
Error unusable_label(std::string_view action) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("a label in the history of alerts is too complex to be {}", action),
          "delete the records with very long or unusual labels from the index _alerts, with --now"};
}

// Searches segments for values, either among a delete's events or among the other earlier ones.
class ValueSearch {
 public:
  ValueSearch(const metadata::DeleteFilter& filter, io::ObjectStore& objects,
              storage::MatchRows deleted, bool is_among_deleted)
      : filter_(filter),
        objects_(objects),
        deleted_(std::move(deleted)),
        is_among_deleted_(is_among_deleted) {}

  // Moves those that the segments, all of one index, have to `found`.
  Result<> run(std::span<const metadata::SegmentPtr> segments, Values& values, Values& found) {
    constexpr std::size_t kValuesPerSearch = 256;
    for (; !segments.empty() && !values.empty(); segments = segments.subspan(segments_.size())) {
      segments_ = segments.first(std::min(segments.size(), storage::kSegmentSearchesMax));
      if (is_among_deleted_ && !TRY(has_rows(deleted_))) continue;
      const Values all = std::exchange(values, {});
      for (std::size_t i = 0; i < all.size(); i += kValuesPerSearch)
        TRY(sort_out(std::span(all).subspan(i, std::min(kValuesPerSearch, all.size() - i)), values,
                     found));
    }
    return {};
  }

 private:
  // Most segments have none of them, which one search shows.
  Result<> sort_out(std::span<const ErasedValues::Value> values, Values& absent, Values& found) {
    const Result<bool> has_some = has_any(values);
    const bool is_refused = !has_some && (has_some.error().code == ErrorCode::kInvalidArgument ||
                                          has_some.error().code == ErrorCode::kParse);
    if (!has_some && !is_refused) return has_some.error();
    if (values.size() > 1 && (is_refused || *has_some)) {
      TRY(sort_out(values.first(values.size() / 2), absent, found));
      return sort_out(values.subspan(values.size() / 2), absent, found);
    }
    if (is_refused && is_among_deleted_) return unusable_label("searched for");
    // A value whose survivors cannot be searched for, such as a costly regex, is redacted.
    std::ranges::copy(values, std::back_inserter(!is_refused && *has_some ? found : absent));
    return {};
  }

  Result<bool> has_any(std::span<const ErasedValues::Value> values) {
    metadata::DeleteFilter wanted{.index = segments_.front()->index,
                                  .level = filter_.level,
                                  .now_ns = filter_.now_ns,
                                  .ends = filter_.ends};
    for (const ErasedValues::Value& value : values)
      wanted.text += (wanted.text.empty() ? "| search " : " OR ") + value.condition;
    RowSelector selector(TRY(scan::DeleteMatcher::compile(wanted)));
    storage::MatchRows match = selector.match();
    match.rows = [this, with_value = match.rows](const storage::SegmentReaderPtr& reader,
                                                 std::size_t group) -> Result<segment::RowIds> {
      segment::RowIds rows = TRY(with_value(reader, group));
      if (rows.empty()) return rows;
      const segment::RowIds deleted = TRY(deleted_.rows(reader, group));
      std::erase_if(rows, [&](std::uint32_t row) {
        return std::ranges::binary_search(deleted, row) != is_among_deleted_;
      });
      return rows;
    };
    return has_rows(match);
  }

  Result<bool> has_rows(const storage::MatchRows& match) {
    std::atomic<bool> is_found{false};
    const auto search = [&](std::size_t i) -> Result<> {
      if (TRY(find_matching_rows(storage::object_source(objects_, *segments_[i]), match)))
        is_found = true;
      return {};
    };
    TRY(base::run_in_parallel(segments_.size(), storage::kSegmentSearchesMax, search));
    return is_found.load();
  }

  const metadata::DeleteFilter& filter_;
  io::ObjectStore& objects_;
  const storage::MatchRows deleted_;
  const bool is_among_deleted_;
  std::span<const metadata::SegmentPtr> segments_;
};

// Removes and returns those of `values` that the events have.
Result<Values> take_found_values(const metadata::DeleteFilter& filter,
                                 const ErasedValues::Events& events, bool is_among_deleted,
                                 Values& values) {
  RowSelector deleted(TRY(scan::DeleteMatcher::compile(filter)));
  ValueSearch search(filter, events.objects, deleted.match(), is_among_deleted);
  Values found;
  for (const auto& [name, index] : events.state.segments.indexes()) {
    if (events.is_searched ? !events.is_searched(name) : name != filter.index) continue;
    const metadata::DeleteFilter earlier{.index = name, .ends = filter.ends};
    std::vector<metadata::SegmentPtr> segments;
    for (const auto& [time, segment] : index.by_end)
      if ((is_among_deleted ? filter : earlier).may_cover(*segment)) segments.push_back(segment);
    TRY(search.run(segments, values, found));
  }
  return found;
}

bool names_field(std::string_view text, std::string_view field) {
  const auto is_letter = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  if (field.starts_with('_')) field.remove_prefix(1);  // `source` is `_source`.
  for (std::size_t at = text.find(field); at != std::string_view::npos;
       at = text.find(field, at + 1))
    if (!is_letter(at - 1) && !is_letter(at + field.size())) return true;
  return false;
}

// Leaves earlier replacements alone, even if a value is "deleted".
std::string redact_matches(const query::BoundedRegex& regex, std::string_view text) {
  std::string out;
  for (;;) {
    const std::string_view piece = text.substr(0, text.find(kRedacted));
    std::array<std::string_view, 2> groups;
    std::size_t done = 0;
    while (done < piece.size() && regex.find(piece, groups, done) && !groups[1].empty()) {
      const auto begin = static_cast<std::size_t>(groups[1].data() - piece.data());
      out.append(piece.substr(done, begin - done)).append(kRedacted);
      done = begin + groups[1].size();
    }
    out.append(piece.substr(done));
    if (piece.size() == text.size()) return out;
    out.append(kRedacted);
    text.remove_prefix(piece.size() + kRedacted.size());
  }
}

}  // namespace

Result<ErasedValues> ErasedValues::of_filter(const metadata::DeleteFilter& filter) {
  ErasedValues result(filter);
  result.values_ = TRY(filter_literals(filter));
  if (result.make_finders()) return result;
  return Error{ErrorCode::kInvalidArgument, "a value of the filter is too complex to be redacted",
               "use a shorter value or pattern"};
}

Result<ErasedValues> ErasedValues::of_labels(const metadata::DeleteFilter& filter,
                                             std::span<const Label> labels, const Events& events) {
  Values all;
  for (const Label& label : labels)
    std::ranges::move(label_literals(label), std::back_inserter(all));
  ErasedValues result(filter);
  result.values_ = TRY(take_found_values(filter, events, true, all));
  TRY(result.drop_surviving(events));
  return result;
}

Result<> ErasedValues::drop_surviving(const Events& events) {
  if (has_dropped_surviving_) return {};
  Values left = values_;
  const Values surviving = TRY(take_found_values(filter_, events, false, left));
  // If the other conditions have proved to be mere qualifiers, the last field's values are the
  // point of the delete, however common they look.
  std::set<std::string> fields;
  for (const Value& value : left)
    if (!value.field.empty() || value.is_distinctive) fields.insert(value.field);
  const auto is_qualifier = [&](const Value& value) {
    return !value.field.empty() && !fields.contains(value.field);
  };
  if (fields.size() == 1 && std::ranges::any_of(surviving, is_qualifier))
    for (Value& value : left) value.is_distinctive = value.is_distinctive || !value.field.empty();
  values_ = std::move(left);
  TRY(make_finders());
  has_dropped_surviving_ = true;
  return {};
}

Result<> ErasedValues::add(std::span<const Value> more) {
  values_.append_range(more);
  return make_finders();
}

Result<> ErasedValues::make_finders() {
  constexpr std::size_t kFinderBytes = 4096;
  // Longer values first, or "ann" would leave the rest of "ann lee".
  std::ranges::sort(values_, std::greater(), [](const Value& value) { return value.regex.size(); });
  std::map<std::pair<std::string, bool>, std::vector<std::string>> lists;
  for (const Value& value : values_) {
    std::vector<std::string>& list = lists[{value.field, value.is_distinctive}];
    // The user's own patterns may be large when compiled, or repeat the names of groups.
    const auto is_pattern = [](const std::string& regex) {
      return regex.find("(?:") != std::string::npos;
    };
    if (list.empty() || list.back().size() + value.regex.size() > kFinderBytes ||
        is_pattern(value.regex) || is_pattern(list.back()))
      list.push_back(value.regex);
    else
      list.back() += "|" + value.regex;
  }
  std::vector<Finder> finders;
  for (const auto& [kind, list] : lists) {
    // The value of a field is whole: user=ann is not ann.lee.
    const std::string_view edge = kind.first.empty() ? R"([^\pL\pN])" : R"([^\pL\pN.@_-])";
    for (const std::string& any : list) {
      auto regex = query::BoundedRegex::compile(
          fmt::format(R"((?i)(?:^|\\[nrt]|%[0-9a-f]{{2}}|{0})({1})(?:$|{0}))", edge, any));
      if (!regex) return unusable_label("redacted");
      finders.push_back({kind.first, kind.second, *std::move(regex)});
    }
  }
  finders_ = std::move(finders);
  return {};
}

std::string ErasedValues::redact(std::string_view text) const {
  std::string result(text);
  for (std::string before; std::exchange(before, result) != result;)
    for (const Finder& finder : finders_)
      if (finder.field.empty() || names_field(text, finder.field))
        result = redact_matches(*finder.regex, result);
  return result;
}

bool ErasedValues::is_in(std::string_view text,
                         const std::function<bool(std::string_view field)>& is_from,
                         bool is_strict) const {
  return text != kRedacted && std::ranges::any_of(finders_, [&](const Finder& finder) {
           if (finder.field.empty()) return finder.is_distinctive && finder.regex->find(text);
           std::array<std::string_view, 2> groups;
           return (finder.is_distinctive || is_strict) && is_from(finder.field) &&
                  finder.regex->find(text, groups) && groups[1].size() == text.size();
         });
}

}  // namespace lynxdb::deletes
