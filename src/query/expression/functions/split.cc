#include "query/expression/functions/split.h"

#include <limits>
#include <utility>

#include "platform/base/prefetch.h"
#include "platform/base/utf8.h"
#include "query/execution/expression_memory.h"
#include "query/expression/functions/call.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

namespace {

// Parts beyond what a value may hold are left out: the list becomes null then. An empty delimiter
// gives the characters.
std::vector<Value> split_at(std::string_view text, std::string_view delimiter) {
  std::vector<Value> parts;
  while (!text.empty() || !delimiter.empty()) {
    const std::size_t end =
        delimiter.empty() ? base::next_character(text, 0) : text.find(delimiter);
    parts.push_back(Value::string(std::string(text.substr(0, end))));
    const bool fits = fits_as_value(parts.size() * sizeof(Value));
    if (end == std::string_view::npos || !fits) break;
    text.remove_prefix(end + delimiter.size());
  }
  return parts;
}

void split_row(RowValues values, ColumnBuilder& out) {
  std::string text_scratch;
  std::string delimiter_scratch;
  append_made(split_at(text_of(values[0], text_scratch), text_of(values[1], delimiter_scratch)),
              out);
}

// The parts share the bytes of the texts. Null where a list might be too large for a value.
ColumnPtr split_column(const Column& column, std::string_view delimiter) {
  constexpr std::size_t kTextBytesMax = kMadeValueBytesMax / (2 * sizeof(Value));
  constexpr std::size_t kPartsMax = std::numeric_limits<std::uint32_t>::max() / 2;
  constexpr std::size_t kPartsAtOnce = 4096;
  if (column.kind() != Kind::kString) return nullptr;
  std::vector<std::string_view> parts;
  std::vector<std::uint32_t> offsets(column.size() + 1);
  std::size_t counted = 0;
  const auto find = [&](std::string_view text) {
    return delimiter.size() == 1 ? text.find(delimiter[0]) : text.find(delimiter);
  };
  for (std::size_t row = 0; row < column.size(); ++row) {
    if (!column.is_null(row)) {
      std::string_view text = column.string_values()[row];
      if (text.size() > kTextBytesMax || parts.size() > kPartsMax) return nullptr;
      base::prefetch_ahead(text.data(), 512);
      for (std::size_t end = 0; (end = find(text)) != std::string_view::npos;
           text.remove_prefix(end + delimiter.size()))
        parts.emplace_back(text.data(), end);
      parts.push_back(text);
    }
    offsets[row + 1] = static_cast<std::uint32_t>(parts.size());
    if (parts.size() < counted + kPartsAtOnce && row + 1 < column.size()) continue;
    // The first rows tell how many there will be, so that they are not moved again and again.
    if (counted == 0)
      parts.reserve(std::min(parts.size() * 9 / 8 * column.size() / (row + 1), 8 * column.size()));
    const std::size_t more = parts.size() - std::exchange(counted, parts.size());
    // Twice: `parts` grows by doubling.
    if (!take_expression_memory(2 * more * sizeof(std::string_view)))
      return Column::nulls(column.size());
  }
  if (parts.empty()) return Column::nulls(column.size());
  return Column::lists(std::move(offsets), Column::strings(std::move(parts), column.owners()));
}

// Keeps its arguments for make_split_part().
struct SplitAtByte final : Expression {
  SplitAtByte(ExpressionPtr lists, ExpressionPtr of, char at)
      : Expression({std::move(lists)}), texts(std::move(of)), delimiter(at) {}
  ColumnPtr evaluate(const event::EventBatch& batch) const override {
    return operands()[0]->evaluate(batch);
  }

  const ExpressionPtr texts;
  const char delimiter;
};

// A negative index counts from the end.
__attribute__((always_inline)) inline std::optional<std::string_view> part_at(std::string_view text,
                                                                              char delimiter,
                                                                              std::int64_t index) {
  for (; index > 0; --index) {
    const std::size_t end = text.find(delimiter);
    if (end == std::string_view::npos) return std::nullopt;
    text.remove_prefix(end + 1);
  }
  if (index == 0) return text.substr(0, text.find(delimiter));
  for (; index < -1; ++index) {
    const std::size_t end = text.rfind(delimiter);
    if (end == std::string_view::npos) return std::nullopt;
    text = text.substr(0, end);
  }
  return text.substr(text.rfind(delimiter) + 1);
}

ColumnPtr parts_at(const Column& column, char delimiter, std::int64_t index) {
  if (column.kind() != Kind::kString) return nullptr;
  std::vector<std::string_view> parts(column.size());
  event::NullBitmap nulls = column.null_bitmap();
  column.null_bitmap().for_each_present(parts.size(), [&](std::size_t row) {
    if (const auto part = part_at(column.string_values()[row], delimiter, index))
      parts[row] = *part;
    else
      nulls.set(row);
  });
  return Column::strings(std::move(parts), column.owners(), std::move(nulls));
}

// The parts of a list's elements follow each other, as if these were joined by the delimiter.
void append_part(ValueView value, char delimiter, std::int64_t index, ColumnBuilder& out) {
  std::string scratch;
  for (std::size_t i = 0; value.type() == Type::kList && i < value.list_size(); ++i) {
    if (i > 0) scratch += delimiter;
    event::append_text(value.list_at(i), scratch);
  }
  const std::string_view text = value.type() == Type::kList ? scratch : text_of(value, scratch);
  if (const auto part = part_at(text, delimiter, index)) return append_made(*part, out);
  out.append_null();
}

}  // namespace

Result<ExpressionPtr> build_split(FunctionArguments arguments, const FunctionContext&) {
  const std::optional<Value> constant = constant_argument(arguments, 1);
  if (!constant || constant->type() != Type::kString || constant->as_string().empty())
    return make_call(std::move(arguments), {.row = split_row});
  const std::string& delimiter = constant->as_string();
  const auto whole = [delimiter](const Column& column) { return split_column(column, delimiter); };
  ExpressionPtr lists = make_call(arguments, {.row = split_row, .whole = whole});
  if (delimiter.size() > 1) return lists;
  return ExpressionPtr(std::make_shared<SplitAtByte>(std::move(lists), arguments[0], delimiter[0]));
}

ExpressionPtr make_split_part(const Expression& lists, std::int64_t index) {
  const auto* split = dynamic_cast<const SplitAtByte*>(&lists);
  if (split == nullptr) return nullptr;
  const char delimiter = split->delimiter;
  const auto row = [=](RowValues values, ColumnBuilder& out) {
    append_part(values[0], delimiter, index, out);
  };
  const auto whole = [=](const Column& column) { return parts_at(column, delimiter, index); };
  return make_call({split->texts}, {.row = row, .whole = whole, .lists = ListMode::kWhole});
}

}  // namespace lynxdb::query
