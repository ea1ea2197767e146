#include "services/mcp/result_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "data/event/json_writer.h"

namespace lynxdb::mcp {
namespace {

constexpr std::size_t kHintsMax = 8;
constexpr std::size_t kHintBytesMax = 500;

struct RowText {
  std::string json;
  bool has_cut_values = false;
  bool has_omitted_fields = false;
};

// Whether the line already shows both the field's name and its value.
bool repeats_raw(const event::Field& field, event::ValueView value, std::string_view raw) {
  if (field.named || field.name.starts_with('_') || field.name == "context") return false;
  return raw.find(field.name.substr(field.name.rfind('.') + 1)) != std::string_view::npos &&
         raw.find(event::text(value)) != std::string_view::npos;
}

RowText row_text(const event::EventBatch& batch, const std::vector<std::size_t>& order,
                 std::size_t row, std::size_t bytes_max) {
  constexpr std::size_t kClosingBytes = 32;
  const event::ColumnPtr* raws = batch.ordered() ? nullptr : batch.find(event::kRaw);
  const std::string raw = raws == nullptr ? "" : event::text((*raws)->view(row));
  RowText text;
  event::JsonWriter out(text.json);
  out.begin_object();
  std::size_t omitted = 0;
  for (const std::size_t index : order) {
    const event::Field& field = batch.fields()[index];
    const event::ValueView value = field.column->view(row);
    if (value.is_null() || (!raw.empty() && repeats_raw(field, value, raw))) continue;
    if (field.name == "_cut") text.has_cut_values = true;
    std::string member;
    event::JsonWriter(member).member(field.name, value);
    if (text.json.size() + member.size() + kClosingBytes > bytes_max)
      ++omitted;
    else
      out.raw(member);
  }
  text.has_omitted_fields = omitted > 0;
  if (omitted > 0) out.member("_omitted_fields", omitted);
  out.end_object();
  text.json += '\n';
  return text;
}

// Drops the rows farthest from `anchor` until the rest fit.
void keep_nearest(std::vector<RowText>& rows, std::size_t anchor, std::size_t bytes_max) {
  std::size_t bytes = 0;
  for (const RowText& row : rows) bytes += row.json.size();
  std::size_t begin = 0;
  while (bytes > bytes_max && begin + 1 < rows.size()) {
    if (anchor - begin >= rows.size() - anchor) {
      bytes -= rows[begin++].json.size();
    } else {
      bytes -= rows.back().json.size();
      rows.pop_back();
    }
  }
  rows.erase(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(begin));
}

}  // namespace

std::string result_text(const Rows& rows, std::size_t bytes_max, std::size_t anchor) {
  std::vector<RowText> shown;
  for (const event::EventBatch& batch : rows.batches) {
    const std::vector<std::size_t> order = event::print_order(batch);
    for (std::size_t row = 0; row < batch.rows(); ++row)
      shown.push_back(row_text(batch, order, row, bytes_max));
  }
  const std::size_t available = shown.size();
  keep_nearest(shown, anchor, bytes_max);
  std::string text = fmt::format("{} {}", shown.size(), shown.size() == 1 ? "row" : "rows");
  if (rows.total > shown.size()) text += fmt::format(" of {}", *rows.total);
  if (shown.size() < available)
    text += ". TRUNCATED at the size limit: ask for fewer rows or fields, or aggregate";
  else if (rows.has_more)
    text += ". TRUNCATED at the row limit: narrow the search, aggregate, or raise limit";
  text += '\n';
  for (const RowText& row : shown) text += row.json;
  if (std::ranges::any_of(shown, &RowText::has_cut_values))
    text += "TRUNCATED values are listed in _cut: raise max_value_bytes to see more\n";
  if (std::ranges::any_of(shown, &RowText::has_omitted_fields))
    text += "TRUNCATED rows have _omitted_fields: select fields with | table\n";
  for (std::size_t i = 0; i < std::min(rows.hints.size(), kHintsMax); ++i) {
    std::string hint = rows.hints[i].substr(0, kHintBytesMax);
    std::ranges::replace(hint, '\n', ' ');  // Hints quote logs, which must not forge a line.
    text += "hint: " + hint + (hint.size() < rows.hints[i].size() ? "...\n" : "\n");
  }
  if (rows.hints.size() > kHintsMax)
    text += fmt::format("{} more hints are not shown\n", rows.hints.size() - kHintsMax);
  return text;
}

}  // namespace lynxdb::mcp
