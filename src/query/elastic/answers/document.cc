#include "query/elastic/answers/document.h"

#include <fmt/format.h>

#include <algorithm>

#include "query/elastic/events.h"
#include "query/elastic/query/fields.h"
#include "query/spl2/expressions/level_scale.h"

namespace lynxdb::elastic {
namespace {

// Grafana flattens ten levels.
constexpr std::size_t kObjectDepthMax = 8;

struct NestedWriter {
  event::JsonWriter& out;
  std::span<const std::string_view> names;
  const std::function<void(std::size_t)>& write_value;
  std::string_view wrapper;

  // The names in [begin, end) share `prefix_bytes`.
  void write(std::size_t begin, std::size_t end, std::size_t prefix_bytes,
             std::size_t depth) const {
    while (begin < end) {
      const std::string_view name = names[begin];
      const std::size_t dot = name.find('.', prefix_bytes);
      if (dot == std::string_view::npos || depth == kObjectDepthMax ||
          std::ranges::binary_search(names, name.substr(0, dot))) {
        out.name(name.substr(prefix_bytes));
        write_value(begin++);
        continue;
      }
      std::size_t inner_end = begin;
      while (inner_end < end && names[inner_end].starts_with(name.substr(0, dot + 1))) ++inner_end;
      out.name(name.substr(prefix_bytes, dot - prefix_bytes)).begin_object();
      if (!wrapper.empty()) out.name(wrapper).begin_object();
      write(begin, inner_end, dot + 1, depth + 1);
      if (!wrapper.empty()) out.end_object();
      out.end_object();
      begin = inner_end;
    }
  }
};

}  // namespace

std::string document_commands() {
  const auto expression = [](std::string_view name) { return Field::named(name)->expression; };
  return fmt::format("| eval {} = {}, {} = _level, {} = {}, {} = {}", own_name("message"),
                     expression(kMessageField), own_name("level"), own_name("shown_level"),
                     expression(kShownLevelField), own_name("index"), expression(event::kIndex));
}

bool is_in_documents(std::string_view column) {
  return column != event::kTime && column != event::kRaw && column != event::kId &&
         column != event::kIndex && column != event::kSource && column != event::kSourcetype &&
         column != kShownLevelField && !column.starts_with(kOwnColumns);
}

Document document_of(const event::EventBatch& batch, std::size_t row) {
  Document document;
  for (const event::Field& field : batch.fields())
    if (is_in_documents(field.name) && !field.column->is_null(row))
      document.emplace(field.name, field.column->view(row));
  const auto add = [&](std::string_view name, std::string_view column) {
    if (const event::ValueView value = batch.cell(column, row); !value.is_null())
      document.emplace(name, value);
  };
  document.insert_or_assign(std::string(kTimestampField), batch.cell(event::kTime, row));
  add(kMessageField, own_column("message"));
  add(kShownLevelField, own_column("shown_level"));
  add(spl2::kLevelField, own_column("level"));
  add("source", event::kSource);
  return document;
}

event::ValueView index_of(const event::EventBatch& batch, std::size_t row) {
  return batch.cell(own_column("index"), row);
}

void write_nested(event::JsonWriter& out, std::span<const std::string_view> names,
                  const std::function<void(std::size_t)>& write_value, std::string_view wrapper) {
  NestedWriter{out, names, write_value, wrapper}.write(0, names.size(), 0, 0);
}

}  // namespace lynxdb::elastic
