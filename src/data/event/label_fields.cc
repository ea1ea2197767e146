#include "data/event/label_fields.h"

#include <memory>
#include <utility>
#include <vector>

#include "data/event/attached_fields.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::event {
namespace {

enum class Spelling : std::uint8_t { kOther, kSame, kSameBeginning };

Spelling compare_spelling(std::string_view field, std::string_view label) {
  if (!field.empty() && base::is_digit(field.front())) {
    if (!label.starts_with('_')) return Spelling::kOther;
    label.remove_prefix(1);
  }
  for (const char c : field) {
    if (base::is_continuation(c)) continue;
    if (label.empty()) return Spelling::kSameBeginning;
    if (label.front() != (base::is_alphanumeric(c) ? c : '_')) return Spelling::kOther;
    label.remove_prefix(1);
  }
  return label.empty() ? Spelling::kSame : Spelling::kSameBeginning;
}

bool any_requested_name(std::string_view request, const auto& test) {
  for (std::string_view rest = request.substr(kSpelledAs.size()); !rest.empty();)
    if (test(base::take_until(rest, ','))) return true;
  return false;
}

}  // namespace

std::string spelling_of(std::string_view field) {
  std::string name = !field.empty() && base::is_digit(field.front()) ? "_" : "";
  for (const char c : field)
    if (!base::is_continuation(c)) name += base::is_alphanumeric(c) ? c : '_';
  return name;
}

bool is_spelled_as(std::string_view field, std::string_view request) {
  if (field.starts_with('\x01')) return false;
  return any_requested_name(request, [field](std::string_view name) {
    return compare_spelling(field, name) == Spelling::kSame;
  });
}

bool may_be_spelled_as(std::string_view prefix, std::string_view request) {
  return any_requested_name(request, [prefix](std::string_view name) {
    return compare_spelling(prefix, name) != Spelling::kOther;
  });
}

ColumnPtr spelled_values(const EventBatch& batch, std::string_view request) {
  std::vector<ColumnPtr> columns;
  for (const Field& field : batch.fields())
    if (is_spelled_as(field.name, request) && field.column->null_count() < batch.rows())
      columns.push_back(field.column);
  if (columns.empty()) return Column::nulls(batch.rows());
  if (columns.size() == 1) return columns.front();
  ColumnBuilder values;
  std::vector<std::uint32_t> offsets{0};
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    for (const ColumnPtr& column : columns) append_as_strings(column->view(row), values);
    offsets.push_back(static_cast<std::uint32_t>(values.size()));
  }
  values.add_owner(std::make_shared<const std::vector<ColumnPtr>>(std::move(columns)));
  return Column::lists(std::move(offsets), values.finish());
}

}  // namespace lynxdb::event
