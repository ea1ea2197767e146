#include "query/elastic/mapping.h"

#include <fmt/format.h>

#include <set>
#include <vector>

#include <ranges>
#include "data/event/common_fields.h"
#include "data/event/time/timestamp.h"
#include "platform/base/text.h"
#include "platform/base/wildcard.h"
#include "query/elastic/answers/document.h"
#include "query/spl2/expressions/level_scale.h"

namespace lynxdb::elastic {
namespace {

// What the values of one field are.
struct ValueKinds {
  std::size_t all = 0;
  std::size_t ints = 0;
  std::size_t floats = 0;
  std::size_t bools = 0;
  std::size_t dates = 0;

  void add(std::string_view name, event::ValueView value) {
    if (value.type() == event::Type::kList) value = value.list_at(0);
    ++all;
    if (is_date(name, value))
      ++dates;
    else if (value.type() == event::Type::kInt)
      ++ints;
    else if (value.type() == event::Type::kFloat)
      ++floats;
    else if (value.type() == event::Type::kBool)
      ++bools;
  }

  static bool is_date(std::string_view name, event::ValueView value) {
    if (value.type() == event::Type::kTimestamp) return true;
    const bool may_be = is_name_of_event_time(name) || (value.type() == event::Type::kString &&
                                                        looks_like_date(value.as_string()));
    return may_be && event::parse_timestamp(event::text(value), {}).has_value();
  }

  // A `-` among numbers must not hide a field from those who want its average.
  std::string_view type() const {
    if (2 * dates > all) return "date";
    if (2 * (ints + floats) > all) return floats > 0 ? "double" : "long";
    return bools == all ? "boolean" : "keyword";
  }
};

bool is_text_field(std::string_view name, bool has_words) {
  const Result<Field> field = Field::named(name);
  return field && (field->kind == Field::Kind::kText || (has_words && field->may_have_words));
}

bool fits_any(std::string_view patterns, std::string_view name) {
  while (!patterns.empty())
    if (base::matches_wildcards(base::take_until(patterns, ','), name)) return true;
  return false;
}

}  // namespace

Result<Mapping> Mapping::of(const IndexPattern& pattern, bool may_be_missing, Events& events,
                            bool matches_words) {
  std::map<std::string, ValueKinds, std::less<>> kinds;
  std::size_t seen = 0;
  const auto take = [&](const event::EventBatch& batch) -> Result<> {
    for (std::size_t row = 0; row < batch.rows(); ++row, ++seen)
      for (const auto& [name, value] : document_of(batch, row)) kinds[name].add(name, value);
    return {};
  };
  const Selection selection(pattern.from_clause, pattern.condition);
  TRY(selection.run(events, fmt::format("| head {} {}", kSampledEvents, document_commands()),
                    take));
  if (seen == kSampledEvents) {
    std::set<std::string> known;
    for (const auto& [name, kind] : kinds) known.insert(name);
    const Events::Fields others =
        TRY(events.other_fields(selection.text, selection.range, "", known, kFieldsMax));
    for (const auto& [name, value] : others.examples)
      if (is_in_documents(name)) kinds[name].add(name, value);
    if (!others.is_complete) events.warn("fields that only older events have may be missing");
  }
  if (kinds.empty() && !pattern.has_wildcard && !may_be_missing)
    return Error{ErrorCode::kNotFound, fmt::format("no such index [{}]", pattern.text),
                 "name an index or a source that has events, or write *"};
  Mapping mapping;
  mapping.name_ = pattern.text;
  for (const auto& [name, kind] : kinds)
    mapping.types_[name] =
        is_text_field(name, matches_words && kind.type() == "keyword") ? "text" : kind.type();
  mapping.types_[std::string(kTimestampField)] = "date";
  mapping.types_[std::string(kMessageField)] = "text";
  mapping.types_[std::string(kShownLevelField)] = "keyword";
  mapping.types_[std::string(spl2::kLevelField)] = "keyword";
  mapping.types_.try_emplace(std::string(event::kComputedService), "keyword");
  mapping.types_.try_emplace(std::string(event::kComputedError), "boolean");
  return mapping;
}

std::string Mapping::mapping_json() const {
  const auto names = std::ranges::to<std::vector<std::string_view>>(std::views::keys(types_));
  const auto types = std::ranges::to<std::vector>(std::views::values(types_));
  std::string text;
  event::JsonWriter out(text);
  const auto write_type = [&](std::size_t i) {
    out.begin_object().member("type", types[i]);
    if (types[i] == "text") out.name("fields").raw(R"({"keyword":{"type":"keyword"}})");
    out.end_object();
  };
  out.begin_object().name(name_).begin_object().name("mappings").begin_object();
  write_nested(out.name("properties").begin_object(), names, write_type, "properties");
  out.end_object().end_object().end_object().end_object();
  return text;
}

std::string Mapping::field_caps_json(std::string_view patterns) const {
  std::string text;
  event::JsonWriter out(text);
  const auto add = [&](const std::string& name, std::string_view type) {
    if (!fits_any(patterns, name)) return;
    out.name(name).begin_object().name(type).begin_object().member("type", type);
    out.member("metadata_field", false).member("searchable", true);
    out.member("aggregatable", type != "text").end_object().end_object();
  };
  out.begin_object().name("indices").begin_array().string(name_).end_array();
  out.name("fields").begin_object();
  for (const auto& [name, type] : types_) {
    add(name, type);
    if (type == "text" && !types_.contains(name + ".keyword")) add(name + ".keyword", "keyword");
  }
  out.end_object().end_object();
  return text;
}

}  // namespace lynxdb::elastic
