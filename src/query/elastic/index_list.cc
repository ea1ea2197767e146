#include "query/elastic/index_list.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "data/event/json_writer.h"
#include "platform/base/text.h"
#include "platform/base/wildcard.h"
#include "query/elastic/query/query_dsl.h"

namespace lynxdb::elastic {
namespace {

bool is_listed(std::string_view patterns, std::string_view name) {
  bool is_included = false;
  while (!patterns.empty()) {
    const std::string_view pattern = base::take_until(patterns, ',');
    if (pattern.starts_with('-') && base::matches_wildcards(pattern.substr(1), name)) return false;
    is_included = is_included || pattern == "_all" || base::matches_wildcards(pattern, name);
  }
  return is_included && !name.empty() && !names_audit_log(name);
}

std::map<std::string_view, std::string> cat_row(const std::string& name, std::int64_t events) {
  return {{"health", "green"},
          {"status", "open"},
          {"index", name},
          {"uuid", "_na_"},
          {"pri", "1"},
          {"rep", "0"},
          {"docs.count", std::to_string(events)}};
}

std::vector<std::string_view> cat_columns(std::string_view wanted) {
  if (wanted.empty()) wanted = "health,status,index,uuid,pri,rep,docs.count";
  auto unused = cat_row("", 0);
  std::vector<std::string_view> columns;
  while (!wanted.empty())
    if (const std::string_view column = base::take_until(wanted, ','); unused.erase(column) > 0)
      columns.push_back(column);
  return columns;
}

}  // namespace

Result<IndexList> IndexList::of(std::string_view pattern, Events& events) {
  const IndexPattern wanted = TRY(IndexPattern::read(pattern));
  IndexList list;
  for (const std::string_view label : {event::kIndex, event::kSource}) {
    const auto take = [&](const event::EventBatch& batch) -> Result<> {
      for (std::size_t row = 0; row < batch.rows(); ++row) {
        const event::ValueView name = batch.cell(label, row);
        if (!name.is_null() && is_listed(wanted.text, event::text(name)))
          list.events_.try_emplace(event::text(name), batch.cell("count", row).as_int());
      }
      if (list.events_.size() <= kNamesMax) return {};
      return invalid(fmt::format("more than {} indexes and sources match", kNamesMax),
                     "use a narrower pattern");
    };
    const std::string commands = fmt::format("| stats count by {}", label);
    TRY(Selection(wanted.from_clause, wanted.condition).run(events, commands, take));
  }
  return list;
}

std::string IndexList::resolve_json() const {
  std::string json;
  event::JsonWriter out(json);
  out.begin_object().name("indices").begin_array();
  for (const auto& [name, events] : events_)
    out.begin_object().member("name", name).name("attributes").raw(R"(["open"])").end_object();
  out.end_array().name("aliases").raw("[]").name("data_streams").raw("[]").end_object();
  return json;
}

std::string IndexList::cat_json(std::string_view columns) const {
  const std::vector<std::string_view> wanted = cat_columns(columns);
  std::string json;
  event::JsonWriter out(json);
  out.begin_array();
  for (const auto& [name, events] : events_) {
    auto row = cat_row(name, events);
    out.begin_object();
    for (const std::string_view column : wanted) out.member(column, row[column]);
    out.end_object();
  }
  out.end_array();
  return json;
}

std::string IndexList::cat_text(std::string_view columns, bool has_header) const {
  const std::vector<std::string_view> wanted = cat_columns(columns);
  std::string text = has_header ? fmt::format("{}\n", fmt::join(wanted, " ")) : "";
  for (const auto& [name, events] : events_) {
    auto row = cat_row(name, events);
    for (const std::string_view column : wanted)
      text.append(row[column]).append(column == wanted.back() ? "\n" : " ");
  }
  return text;
}

}  // namespace lynxdb::elastic
