#include "scan/unit_ranges.h"

#include <algorithm>
#include <sstream>
#include <string>

#include "scan/unit_scan.h"
#include "segment/log_positions.h"
#include "segment/text_index.h"

namespace lynxdb::scan {
namespace {

const segment::RowGroup& row_group_of(const Unit& unit) {
  return unit.reader->footer().row_groups[unit.row_group];
}

bool has_instead_of_raw(const Unit& unit, const query::ScanRequest& request) {
  return std::ranges::any_of(request.instead_of_raw, [&](const std::string& field) {
    const auto column = unit.reader->footer().column_named(field);
    const segment::ColumnChunk* chunk = column ? row_group_of(unit).find(*column) : nullptr;
    return chunk != nullptr && chunk->null_count == 0;
  });
}

std::vector<std::string> fields_of_rest(const Unit& unit, const query::ScanRequest& request) {
  std::vector<std::string> fields = request.fields;
  if (request.all_fields) {
    fields = unit.reader->field_names(unit.row_group);
    std::erase_if(fields, is_hidden);
  }
  if (has_instead_of_raw(unit, request)) std::erase(fields, event::kRaw);
  for (const query::ScanFilter& filter : request.filters)
    fields.insert(fields.end(), filter.fields.begin(), filter.fields.end());
  if (!request.any_order) fields.emplace_back(event::kTime);
  return fields;
}

}  // namespace

bool picks_rows(const query::ScanRequest& request) {
  return !request.filters.empty() || !request.raw_contains.empty();
}

std::optional<io::ByteRange> index_range(const Unit& unit, const query::ScanRequest& request) {
  const segment::ByteRange index = row_group_of(unit).text_index;
  const auto has_gram = [](const std::string& text) { return text.size() >= segment::kGramBytes; };
  if (index.size == 0 || std::ranges::none_of(request.raw_contains, has_gram)) return std::nullopt;
  return io::ByteRange{index.offset, index.size};
}

Result<bool> index_may_have_rows(const Unit& unit, const query::ScanRequest& request) {
  std::vector<std::string> literals;
  std::string choice;
  for (const std::string& literal : request.raw_contains) {
    if (literal.find('\n') == std::string::npos)
      literals.push_back(literal);
    else if (choice.empty())
      choice = literal;
  }
  literals.emplace_back();
  std::istringstream forms(choice + '\n');
  while (std::getline(forms, literals.back())) {
    const auto rows = TRY(unit.reader->candidates(unit.row_group, literals));
    if (!rows || !rows->empty()) return true;
  }
  return false;
}

std::vector<io::ByteRange> column_ranges(const Unit& unit, const query::ScanRequest& request,
                                         bool with_rest) {
  std::vector<std::string> fields;
  if (with_rest)
    fields = fields_of_rest(unit, request);
  else if (request.raw_contains.empty() && !request.filters.empty())
    fields = filters_by_cost(request).front()->fields;
  if (!request.raw_contains.empty()) fields.emplace_back(event::kRaw);
  const segment::RowGroup& group = row_group_of(unit);
  if (!unit.time.covers({group.time_min_ns, group.time_max_ns})) fields.emplace_back(event::kTime);
  if (request.window) {
    fields.emplace_back(segment::kLogPartition);
    fields.emplace_back(segment::kLogOffset);
  }
  std::vector<io::ByteRange> ranges;
  for (const segment::ByteRange& range : unit.reader->ranges(unit.row_group, fields))
    ranges.push_back({range.offset, range.size});
  return ranges;
}

}  // namespace lynxdb::scan
