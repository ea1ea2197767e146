#include "query/elastic/answers/hit.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "data/event/time/timestamp.h"
#include "platform/base/wildcard.h"

namespace lynxdb::elastic {
namespace {

constexpr std::size_t kFieldPatternsMax = 100;
constexpr std::size_t kTagBytesMax = 64;
// Further words of a query, and further places in a value, are not marked.
constexpr std::size_t kHighlightsMax = 32;
constexpr std::size_t kPlacesMax = 100;

Result<std::vector<std::string>> read_patterns(const Json* list) {
  std::vector<std::string> patterns;
  if (list == nullptr) return patterns;
  if (list->items().size() > kFieldPatternsMax)
    return invalid(fmt::format("[{}] names more than {} fields", list->name, kFieldPatternsMax));
  for (const Json& item : list->items()) patterns.push_back(TRY(item.text()));
  return patterns;
}

// The name of an object stands for all that is in it.
bool is_covered(std::span<const std::string> patterns, std::string_view name) {
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return base::matches_wildcards(pattern, name) || base::matches_wildcards(pattern + ".*", name);
  });
}

std::optional<std::int64_t> date_in(event::ValueView value) {
  if (value.type() == event::Type::kTimestamp) return value.as_int();
  return event::parse_timestamp(event::text(value), {});
}

void write_values(event::JsonWriter& out, event::ValueView values,
                  const std::optional<DateFormat>& format) {
  const bool is_list = values.type() == event::Type::kList;
  out.begin_array();
  for (std::size_t i = 0; i < (is_list ? values.list_size() : 1); ++i) {
    const event::ValueView value = is_list ? values.list_at(i) : values;
    const bool is_date = format || value.type() == event::Type::kTimestamp;
    const std::optional<std::int64_t> ns = is_date ? date_in(value) : std::nullopt;
    ns ? out.string(format.value_or(DateFormat()).write(*ns)) : out.value(value);
  }
  out.end_array();
}

}  // namespace

Result<HitShape> HitShape::read(const Json& body, Clauses& clauses) {
  HitShape shape;
  if (const Json* source = body.find("_source")) TRY(shape.read_source(*source));
  for (const Json* fields : {body.find("docvalue_fields"), body.find("fields")})
    if (fields != nullptr) TRY(shape.read_fields(*fields, clauses));
  if (const Json* highlight = body.find("highlight"))
    TRY(shape.read_highlight(*highlight, clauses));
  return shape;
}

Result<> HitShape::read_source(const Json& source) {
  if (source.kind == Json::Kind::kBool) {
    has_source_ = TRY(source.flag());
  } else if (source.is_object()) {
    TRY(source.expect({"includes", "excludes"}));
    includes_ = TRY(read_patterns(source.find("includes")));
    excludes_ = TRY(read_patterns(source.find("excludes")));
  } else {
    includes_ = TRY(read_patterns(&source));
  }
  return {};
}

Result<> HitShape::read_fields(const Json& fields, const Clauses& clauses) {
  for (const Json& item : fields.items()) {
    if (item.is_object()) TRY(item.expect({"field", "format"}));
    WantedField wanted{TRY(item.is_object() ? item.text("field") : item.text())};
    if (const Json* format = item.find("format"))
      wanted.format = TRY(DateFormat::named(TRY(format->text())));
    const Result<Field> field = Field::named(wanted.pattern);
    wanted.is_event_time = field && clauses.is_event_time(*field);
    fields_.push_back(std::move(wanted));
    if (fields_.size() > kFieldPatternsMax)
      return invalid(fmt::format("[{}] names more than {} fields", fields.name, kFieldPatternsMax));
  }
  return {};
}

Result<> HitShape::read_highlight(const Json& highlight, Clauses& clauses) {
  TRY(highlight.expect({"fields", "pre_tags", "post_tags", "fragment_size", "number_of_fragments",
                        "require_field_match"}));
  for (auto [name, tag] : {std::pair("pre_tags", &pre_tag_), std::pair("post_tags", &post_tag_)}) {
    const std::vector<std::string> tags = TRY(read_patterns(highlight.find(name)));
    if (!tags.empty()) *tag = tags.front();
    if (tag->size() > kTagBytesMax)
      return invalid(fmt::format("[{}] are at most {} bytes long", name, kTagBytesMax));
  }
  const std::span<const Json> wanted = TRY(TRY(highlight.need("fields"))->members());
  for (const Mark& mark : clauses.marks()) {
    const std::string field(mark.field == event::kRaw ? kMessageField : mark.field);
    if (highlights_.size() < kHighlightsMax && std::ranges::any_of(wanted, [&](const Json& each) {
          return base::matches_wildcards(each.name, field);
        }))
      if (const Result<query::RegexPtr> regex = query::Regex::compile(mark.regex))
        highlights_.push_back({field, *regex});
  }
  return {};
}

void HitShape::write(event::JsonWriter& out, const event::EventBatch& batch, std::size_t row,
                     const FieldNames& as_text) const {
  Document document = document_of(batch, row);
  if (is_for_logs_panel()) adapt_to_log_row(document);
  out.member("_index", event::text(index_of(batch, row)));
  out.member("_id", event::text(batch.cell(event::kId, row))).name("_score").null();
  if (has_source_) write_source(out, document, as_text);
  if (!fields_.empty()) write_fields(out, document, batch, row);
  write_highlight(out, document);
}

void HitShape::write_source(event::JsonWriter& out, const Document& document,
                            const FieldNames& as_text) const {
  std::vector<std::string_view> names;
  std::vector<event::ValueView> values;
  for (const auto& [name, value] : document) {
    if ((!includes_.empty() && !is_covered(includes_, name)) || is_covered(excludes_, name))
      continue;
    names.push_back(name);
    values.push_back(value);
  }
  out.name("_source").begin_object();
  write_nested(out, names, [&](std::size_t i) {
    // Grafana gives a column the type of its first value, and drops the values of other types.
    const bool must_be_text = names[i] == kMessageField || names[i] == kShownLevelField ||
                              as_text.contains(names[i]) ||
                              (is_for_logs_panel() && names[i].starts_with(kOriginalPrefix));
    if (values[i].type() == event::Type::kTimestamp)
      out.string(DateFormat{DateFormat::Kind::kIsoNanos}.write(values[i].as_int()));
    else if (must_be_text && values[i].type() != event::Type::kString)
      out.string(event::text(values[i]));
    else
      out.value(values[i]);
  });
  out.end_object();
}

void HitShape::write_fields(event::JsonWriter& out, const Document& document,
                            const event::EventBatch& batch, std::size_t row) const {
  std::map<std::string_view, std::pair<event::ValueView, const WantedField*>> found;
  for (const WantedField& wanted : fields_) {
    // Built-in fields are no part of the document, but can be asked for by name.
    const event::ValueView stored =
        batch.cell(wanted.is_event_time ? event::kTime : wanted.pattern, row);
    if (!stored.is_null()) found[wanted.pattern] = {stored, &wanted};
    if (wanted.is_event_time) continue;
    for (const auto& [name, value] : document)
      if (base::matches_wildcards(wanted.pattern, name)) found[name] = {value, &wanted};
  }
  out.name("fields").begin_object();
  for (const auto& [name, entry] : found)
    write_values(out.name(name), entry.first, entry.second->format);
  out.end_object();
}

std::string HitShape::marked(std::string_view field, std::string_view text) const {
  std::set<std::pair<std::size_t, std::size_t>> places;
  for (const Highlight& highlight : highlights_) {
    if (highlight.field != field) continue;
    std::array<std::string_view, 2> groups;
    for (std::size_t from = 0; places.size() < kPlacesMax && from < text.size() &&
                               highlight.regex->find(text, groups, from) && !groups[1].empty();) {
      const auto begin = static_cast<std::size_t>(groups[1].data() - text.data());
      from = begin + groups[1].size();
      places.emplace(begin, from);
    }
  }
  std::string result;
  std::size_t done = 0;
  for (auto place = places.begin(); place != places.end();) {
    auto [begin, end] = *place;
    for (; place != places.end() && place->first < end; ++place) end = std::max(end, place->second);
    result.append(text.substr(done, begin - done)).append(pre_tag_);
    result.append(text.substr(begin, end - begin)).append(post_tag_);
    done = end;
  }
  return places.empty() ? result : result.append(text.substr(done));
}

void HitShape::write_highlight(event::JsonWriter& out, const Document& document) const {
  std::map<std::string_view, std::string> texts;
  for (const Highlight& highlight : highlights_) {
    const auto field = document.find(highlight.field);
    if (field != document.end() && field->second.type() == event::Type::kString &&
        !texts.contains(field->first))
      texts[field->first] = marked(field->first, field->second.as_string());
  }
  std::erase_if(texts, [](const auto& entry) { return entry.second.empty(); });
  if (texts.empty()) return;
  out.name("highlight").begin_object();
  for (const auto& [name, text] : texts) out.name(name).begin_array().string(text).end_array();
  out.end_object();
}

}  // namespace lynxdb::elastic
