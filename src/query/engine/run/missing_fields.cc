#include "query/engine/run/missing_fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <atomic>
#include <cctype>
#include <span>
#include <string_view>
#include <utility>

#include "data/event/attached_fields.h"
#include "platform/base/suggest.h"
#include "query/engine/plan/field_usage.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/run/usual_names.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/descriptor.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {

bool has_value_in(const event::EventBatch& batch, std::span<const std::string> columns) {
  return std::ranges::any_of(columns, [&](const std::string& name) {
    const event::ColumnPtr* column = batch.find(name);
    if (column == nullptr || (*column)->kind() == event::Kind::kNull) return false;
    std::size_t row = 0;
    while (row < batch.rows() && (*column)->is_null(row)) ++row;
    return row < batch.rows();
  });
}

struct MissingFields::Read {
  std::string name;
  std::vector<std::string> stored;  // Where its values may come from.
  std::atomic<bool> exists{false};
};

namespace {

// Calls stand in sets of fields, too, and globs; built-in fields are no spelling mistakes.
bool is_plain_name(const std::string& name) {
  return !name.starts_with('_') && name.find_first_of("(*") == std::string::npos &&
         !event::alias_target(name);
}

// What a command names itself, and needs.
std::set<std::string> names_in(const spl2::Command& command, const spl2::FieldUse& use) {
  FieldSet read = fields_before(command, FieldSet());
  read.erase(std::string(event::kAttachedValues));
  for (const std::string& name : use.optional_reads) read.erase(name);
  if (const auto* facets = std::get_if<spl2::FacetsCommand>(&command.node)) {
    // Ranking also reads service names, which events need not have.
    spl2::FacetsCommand plain = *facets;
    plain.mode = spl2::SpotlightMode::kPlain;
    read = fields_before({plain, command.name}, FieldSet());
  }
  return read.names();
}

// The fields of events that the pipeline's commands name themselves. `made` gets those that these
// commands make.
std::set<std::string> fields_read(const spl2::Pipeline& pipeline, Shape shape,
                                  const ShapeOfCte& cte, std::set<std::string>& made) {
  std::set<std::string> names;
  for (const spl2::Command& command : pipeline.commands) {
    if (shape.columns) break;  // From here on there are columns, not events.
    made.insert(shape.made.begin(), shape.made.end());
    const spl2::FieldUse use = spl2::field_use(command);
    for (const std::string& name : names_in(command, use))
      if (is_plain_name(name) && !shape.made.contains(name)) names.insert(name);
    using enum spl2::FieldUse::Output;
    // They bring fields that nobody knows here.
    if ((use.output == kUnknown || use.output == kPivots) && !use.keeps_hints) break;
    // Its rows have the fields of their events, which its shape does not tell.
    if (use.output == kMerges)
      shape.made.insert(use.writes.begin(), use.writes.end());
    else
      shape = shape_after(command, std::move(shape), cte);
  }
  return names;
}

// Whether `name` is what a difference of these fields looks like: resp-ms of resp and ms.
bool is_difference_of(std::string_view name, const std::set<std::string>& fields) {
  if (name.find('-') == std::string_view::npos) return false;
  while (true) {
    const std::size_t end = name.find('-');
    if (!fields.contains(std::string(name.substr(0, end)))) return false;
    if (end == std::string_view::npos) return true;
    name.remove_prefix(end + 1);
  }
}

// Not `ip` for `id`: one letter in three may differ, and case. Else `user.name` for `name`.
std::string nearest(const std::string& name, const std::vector<std::string_view>& known) {
  constexpr std::size_t kLettersPerMistake = 3;
  for (const std::string_view other : known)
    if (spl2::equal_ignoring_case(other, name)) return std::string(other);
  std::string near = base::suggest(name, known).value_or("");
  if (!near.empty() && base::edit_distance(name, near) <= name.size() / kLettersPerMistake)
    return near;
  const auto nested = std::ranges::find_if(
      known, [tail = "." + name](std::string_view other) { return other.ends_with(tail); });
  return nested == known.end() ? "" : std::string(*nested);
}

std::string some_of(std::span<const std::string_view> names) {
  constexpr std::size_t kNamesMax = 12;
  return fmt::format("{}{}", fmt::join(names.first(std::min(names.size(), kNamesMax)), ", "),
                     names.size() > kNamesMax ? " and more" : "");
}

std::string missing_column_hint(const spl2::Command& command, const std::string& name,
                                const std::vector<std::string_view>& columns) {
  if (name == event::kRaw && std::holds_alternative<spl2::SearchCommand>(command.node))
    return fmt::format(
        "search looks for words in _raw, which rows no longer have here; name a "
        "column, as in {}=*word*",
        spl2::list_name(columns.front()));
  const std::string near = nearest(name, columns);
  return fmt::format("{} receives no column '{}'; {}", command.name, name,
                     near.empty() ? "the columns are " + some_of(columns)
                                  : fmt::format("did you mean '{}'?", near));
}

// "" where no other name comes to mind. Case beats meaning, which beats spelling: `pid` is `procid`
// rather than `uid`.
std::string other_name_hint(const std::string& name, const std::vector<std::string_view>& known) {
  if (const std::string_view expression = date_part_expression(name); !expression.empty())
    return fmt::format("no field '{0}' found; to create it: | eval {0} = {1}", name, expression);
  std::string near = nearest(name, known);
  const std::string usual = usual_name_for(name, known);
  const bool is_other_field = !usual.empty() && !usual.starts_with('_');
  if (near.empty() || (is_other_field && !spl2::equal_ignoring_case(near, name))) near = usual;
  if (near == event::kRaw) return fmt::format("no field '{}' found; {}", name, kRawTextAdvice);
  return near.empty() ? "" : fmt::format("no field '{}' found; did you mean '{}'?", name, near);
}

std::string rex_hint(const std::string& name) {
  return fmt::format(
      R"re({1} '{0} = 42' or '{0}: 42', this makes a field of it: | rex "\b{0}\s*[=:]\s*\"?(?<{0}>[^\s,;\"]+)")re",
      name, kRexAdviceStart);
}

}  // namespace

std::vector<std::string> missing_column_hints(const spl2::Command& command, const Shape& before) {
  constexpr std::size_t kHintsMax = 3;
  std::vector<std::string> hints;
  if (!before.columns || before.columns->empty()) return hints;
  const std::vector<std::string_view> columns(before.columns->begin(), before.columns->end());
  const std::set<std::string_view> known(columns.begin(), columns.end());
  const auto is_known = [&](const std::string& name) { return known.contains(name); };
  const std::set<std::string> read = names_in(command, spl2::field_use(command));
  // In expressions a call is a column, whose arguments are not read, or else a function.
  const bool names_no_functions = spl2::is_any_of<spl2::SortCommand, spl2::FieldsCommand>(command);
  std::string calls;
  for (const std::string& name : read)
    if (name.ends_with(')') && is_known(name) && !names_no_functions) calls += name;
  for (const std::string& name : read) {
    const bool is_call = name.ends_with(')') && !names_no_functions;
    if (is_call || calls.find(name) != std::string::npos ||
        std::ranges::any_of(stored_fields_of(name), is_known))
      continue;
    hints.push_back(missing_column_hint(command, name, columns));
    if (hints.size() == kHintsMax) break;
  }
  return hints;
}

std::vector<std::string> missing_view_column_hints(const spl2::Pipeline& pipeline,
                                                   std::span<const std::string> columns,
                                                   const ShapeOfCte& cte) {
  const std::vector<std::string_view> all(columns.begin(), columns.end());
  const std::set<std::string> known(columns.begin(), columns.end());
  std::vector<std::string> hints;
  std::set<std::string> missing = MissingFields(pipeline, Shape(), cte).missing(known);
  // That leaves out the built-in fields, which every event has but a view does not.
  Shape shape;
  const auto exists = [&](const std::string& name) {
    return name == event::kTime || known.contains(name) || shape.made.contains(name);
  };
  for (const spl2::Command& command : pipeline.commands) {
    if (shape.columns || !spl2::subsearches_of(command).empty()) break;
    for (const std::string& name : names_in(command, spl2::field_use(command)))
      if (!is_plain_name(name) && name.find_first_of("(*#") == std::string::npos &&
          std::ranges::none_of(stored_fields_of(name), exists))
        missing.insert(name);
    shape = shape_after(command, std::move(shape), cte);
  }
  if (missing.erase(std::string(event::kRaw)) > 0)
    hints.push_back(
        fmt::format("a view does not store the text of events; search a column, as in {}=*word*",
                    spl2::list_name(all.front() == event::kTime ? all.at(1) : all.front())));
  if (!missing.empty())
    hints.push_back(fmt::format(
        "the view has no column {}; it stores only {}",
        some_of(std::vector<std::string_view>(missing.begin(), missing.end())), some_of(all)));
  return hints;
}

MissingFields::MissingFields(const spl2::Pipeline& pipeline, Shape before, const ShapeOfCte& cte) {
  for (const std::string& name : fields_read(pipeline, std::move(before), cte, made_)) {
    auto read = std::make_shared<Read>();
    read->name = name;
    read->stored = stored_fields_of(name);
    reads_.push_back(std::move(read));
  }
}

TransformPtr MissingFields::watch() const {
  if (reads_.empty()) return nullptr;
  return make_transform([reads = reads_](event::EventBatch batch) {
    for (const auto& read : reads)
      if (!read->exists.load(std::memory_order_relaxed) && has_value_in(batch, read->stored))
        read->exists.store(true, std::memory_order_relaxed);
    return batch;
  });
}

std::set<std::string> MissingFields::names() const {
  std::set<std::string> names;
  for (const auto& field : reads_) names.insert(field->name);
  return names;
}

std::set<std::string> MissingFields::missing(const std::set<std::string>& known) const {
  const auto is_known = [&](const std::string& name) { return known.contains(name); };
  std::set<std::string> names;
  for (const auto& field : reads_)
    if (!field->exists.load() && std::ranges::none_of(field->stored, is_known))
      names.insert(field->name);
  return names;
}

std::vector<std::string> MissingFields::hints(const std::set<std::string>& known, bool of_files,
                                              bool may_be_in_text) const {
  const std::set<std::string> read = names();
  std::set<std::string> missing = this->missing(known);
  std::vector<std::string> hints;
  if (missing.empty()) return hints;

  // A name that the query reads, too, is no mistake for another one.
  std::vector<std::string_view> others;
  for (const std::string& name : known)
    if (is_plain_name(name) && !read.contains(name)) others.push_back(name);
  for (const std::string_view name : others) {
    if (!is_difference_of(name, read)) continue;
    const auto is_part = [&](const std::string& part) {
      return fmt::format("-{}-", name).find(fmt::format("-{}-", part)) != std::string::npos;
    };
    if (std::erase_if(missing, is_part) > 0)
      hints.push_back(
          fmt::format("{0} is read as a subtraction; the field is `{0}`, in backticks", name));
  }
  std::vector<std::string_view> candidates = others;
  for (const std::string& name : made_)
    if (!read.contains(name)) candidates.push_back(name);
  // But for its case: `ms>5 | sort -Ms`.
  for (const std::string& name : read)
    if (!missing.contains(name) && std::ranges::any_of(missing, [&](const std::string& other) {
          return spl2::equal_ignoring_case(name, other);
        }))
      candidates.push_back(name);
  std::string unexplained;
  for (const std::string& name : missing) {
    if (std::string hint = other_name_hint(name, candidates); !hint.empty())
      hints.push_back(std::move(hint));
    else if (unexplained.empty())
      unexplained = name;
  }
  if (unexplained.empty() || (!of_files && known.empty())) return hints;
  std::vector<std::string_view> all;
  for (const std::string& name : known)
    if (is_plain_name(name)) all.push_back(name);
  const std::vector<std::string_view> lacking(missing.begin(), missing.end());
  hints.push_back(fmt::format(
      "the {} events have no field {}; {}", of_files ? "first" : "sampled", some_of(lacking),
      all.empty() ? "rex extracts fields from their text" : "they have " + some_of(all)));
  const bool names_a_group = std::ranges::all_of(unexplained, [](char c) {
    return c == '_' || std::isalnum(static_cast<unsigned char>(c)) != 0;
  });
  if (may_be_in_text && names_a_group) hints.push_back(rex_hint(unexplained));
  return hints;
}

}  // namespace lynxdb::query
