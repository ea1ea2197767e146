#include "query/engine/run/lookup_session.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "platform/base/suggest.h"
#include "query/engine/operators/operators.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/field_names.h"
#include "query/execution/allocation_meter.h"
#include "query/expression/nodes/field.h"
#include "query/lookups/geo_database.h"
#include "query/lookups/local_numbers.h"
#include "query/lookups/lookup_index.h"

namespace lynxdb::query {
namespace {

using LookupOutput = spl2::LookupCommand::Output;

std::string nearest_of(const std::string& name, const std::vector<std::string>& names) {
  return base::suggest(name, std::vector<std::string_view>(names.begin(), names.end()))
      .value_or("");
}

Result<std::size_t> table_column(const lookups::Table& table, const spl2::LookupCommand& command,
                                 const std::string& name, spl2::Span span) {
  constexpr std::size_t kListedMax = 12;
  const std::vector<std::string>& columns = table.columns();
  if (const auto found = std::ranges::find(columns, name); found != columns.end())
    return static_cast<std::size_t>(found - columns.begin());
  return Error{
      ErrorCode::kInvalidArgument,
      fmt::format("the table '{}' has no column '{}'; it has {}{}", command.table, name,
                  fmt::join(std::span(columns).first(std::min(columns.size(), kListedMax)), ", "),
                  columns.size() > kListedMax ? " and more" : ""),
      nearest_of(name, columns), span};
}

// Wildcards leave out the key columns, and `_time`, which would replace that of the events.
std::vector<LookupOutput> spelled_outputs(const spl2::LookupCommand& command,
                                          const lookups::Table& table) {
  std::vector<LookupOutput> outputs;
  for (const LookupOutput& output : command.outputs) {
    if (!output.glob) {
      outputs.push_back(output);
      continue;
    }
    const WildcardPattern glob = field_glob(output.column);
    for (const std::string& column : table.columns())
      if (glob.matches(column) && !column.starts_with('_') &&
          std::ranges::count(command.keys, column, &spl2::LookupCommand::Key::column) == 0)
        outputs.push_back({column, column, output.only_new, false});
  }
  return outputs;
}

bool has_gaps_in_lists(const lookups::Matches& matches,
                       const std::vector<lookups::MatchedField>& fields) {
  for (std::size_t row = 0; matches.has_several() && row < matches.first().size(); ++row) {
    if (matches.of(row).size() < 2) continue;
    for (const lookups::MatchedField& field : fields)
      for (const std::uint32_t match : matches.of(row))
        if (field.values->is_null(match)) return true;
  }
  return false;
}

// Without an index nothing matches.
TransformPtr lookup_transform(const spl2::LookupCommand& command,
                              const std::shared_ptr<const lookups::LookupIndex>& index,
                              Execution& execution) {
  std::vector<lookups::MatchedField> fields;
  for (const LookupOutput& output : command.outputs)
    if (!output.glob)
      fields.push_back({output.field,
                        index ? index->outputs[fields.size()] : event::Column::nulls(0),
                        output.only_new});
  return make_transform(
      "lookup", [=, &execution](event::EventBatch batch) -> Result<event::EventBatch> {
        std::vector<event::ColumnPtr> values;
        for (const auto& key : command.keys) values.push_back(resolve_field(batch, key.field));
        const lookups::Matches matches =
            index ? TRY(lookups::match_with_local_numbers(index->matcher, values, command.max,
                                                          execution.memory))
                  : lookups::Matches(batch.rows());
        if (fields.size() > 1 && has_gaps_in_lists(matches, fields))
          execution.hints.add(
              "lookup found several rows and left their empty cells out of the lists, so the lists "
              "may not line up; max=1 keeps only the first row");
        TRY(lookups::set_matched_fields(fields, matches, execution.memory, batch));
        return batch;
      });
}

// Holds one block at a time.
OperatorPtr table_rows(const lookups::TablePtr& table, const FieldSet& needed,
                       std::uint64_t skipped, Execution& execution) {
  std::vector<std::size_t> columns;
  for (const std::size_t column : table->all_columns())
    if (needed.may_read(table->columns()[column])) columns.push_back(column);
  std::size_t blocks_read = 0;
  event::EventBatch block;
  std::size_t row = 0;
  std::uint64_t sequence = 0;
  return make_operator([=, &execution]() mutable -> NextBatch {
    while (row == block.rows()) {
      if (blocks_read == table->blocks()) return std::nullopt;
      TRY(execution.cancellation.check());
      block = TRY(unmetered([&] { return table->read(blocks_read++, columns); }));
      row = std::min<std::uint64_t>(skipped, block.rows());
      skipped -= row;
    }
    event::EventBatch rows = block.slice(row, std::min(kBatchRows, block.rows() - row));
    row += rows.rows();
    rows.set_sequence(sequence++);
    return rows;
  });
}

Error not_available_here(std::string_view command) {
  return {ErrorCode::kInvalidArgument, fmt::format("{} is not available here", command)};
}

}  // namespace

LookupSession::LookupSession(std::shared_ptr<lookups::Tables> tables,
                             std::shared_ptr<lookups::Writer> writer, Execution& execution)
    : tables_(std::move(tables)),
      writer_(std::move(writer)),
      execution_(execution),
      memory_(execution.memory) {
  execution.lookups = this;
}

Result<> LookupSession::add_table(const std::string& name, Source& rows) {
  tables_by_name_[name] = TRY(lookups::table_of_rows(rows, execution_));
  return {};
}

Result<lookups::TablePtr> LookupSession::find_table(const std::string& name,
                                                    const std::string& version) {
  if (has_table(name)) return tables_by_name_[name];
  if (tables_ == nullptr) return lookups::TablePtr();
  const MeterScope suspended(nullptr);  // Tables are shared.
  lookups::TablePtr table =
      TRY(version.empty() ? tables_->open(name, execution_) : tables_->open_version(version));
  return tables_by_name_[name] = std::move(table);
}

Error LookupSession::missing_table(const std::string& name, spl2::Span span) const {
  Error error{ErrorCode::kInvalidArgument, fmt::format("no lookup table '{}'", name), "", span};
  if (tables_ == nullptr) return error;
  const Result<std::string> plain = lookups::table_name(name);
  error.suggestion = nearest_of(plain ? *plain : name, tables_->names());
  if (error.suggestion.empty()) error.message += "; " + tables_->how_to_add();
  return error;
}

Result<> LookupSession::bind(spl2::LookupCommand& command, const FieldSet& needed,
                             spl2::Span span) {
  const lookups::TablePtr table = TRY(find_table(command.table, command.version));
  if (table == nullptr) return missing_table(command.table, span);
  command.version = table->version();
  if (table->columns().empty()) return {};
  for (const auto& key : command.keys) TRY(table_column(*table, command, key.column, span));
  const std::vector<LookupOutput> outputs = spelled_outputs(command, *table);
  if (outputs.empty()) return {};
  command.outputs.clear();
  for (const LookupOutput& output : outputs) {
    TRY(table_column(*table, command, output.column, span));
    if (needed.may_read(output.field)) command.outputs.push_back(output);
  }
  // The syntax has no way to ask for nothing.
  if (command.outputs.empty()) command.outputs.push_back(outputs.front());
  return {};
}

Result<TransformPtr> LookupSession::compile(spl2::LookupCommand command, spl2::Span span) {
  TRY(bind(command, FieldSet::everything(), span));
  const lookups::Table& table = *tables_by_name_[command.table];
  if (table.columns().empty() || command.has_globs())
    return lookup_transform(command, nullptr, execution_);
  lookups::IndexSpec spec;
  std::string name = command.table;
  for (const auto& key : command.keys) {
    spec.keys.push_back(TRY(table_column(table, command, key.column, span)));
    spec.modes.push_back(key.mode);
    name += fmt::format(" {}:{}", spec.keys.back(), static_cast<int>(key.mode));
  }
  for (const LookupOutput& output : command.outputs)
    spec.outputs.push_back(TRY(table_column(table, command, output.column, span)));
  auto& index = indexes_[fmt::format("{} {}", name, spec.outputs)];
  const MeterScope suspended(nullptr);  // Indexes are shared.
  if (index == nullptr) index = TRY(lookups::load_index(table, spec, execution_, memory_));
  return lookup_transform(command, index, execution_);
}

Result<TransformPtr> LookupSession::compile(const spl2::IplocationCommand& command) {
  if (tables_ == nullptr) return not_available_here("iplocation");
  const MeterScope suspended(nullptr);  // The database is shared.
  if (geo_ == nullptr) geo_ = TRY(lookups::GeoDatabase::open(TRY(tables_->geoip_file())));
  return make_transform("iplocation",
                        [command, database = geo_, &memory = execution_.memory](
                            event::EventBatch batch) -> Result<event::EventBatch> {
                          TRY(database->locate(command, memory, batch));
                          return batch;
                        });
}

Result<OperatorPtr> LookupSession::read(const spl2::InputLookupCommand& command,
                                        const FieldSet& needed, spl2::Span span) {
  const lookups::TablePtr table = TRY(find_table(command.table, ""));
  if (table != nullptr) return table_rows(table, needed, command.start, execution_);
  const Error error = missing_table(command.table, span);
  if (command.strict) return error;
  execution_.hints.add(error.message + (error.suggestion.empty()
                                            ? ""
                                            : "; did you mean '" + error.suggestion + "'?"));
  return make_multisearch({}, execution_);
}

Result<TransformPtr> make_lookup(const spl2::LookupCommand& command, LookupSession* session,
                                 spl2::Span span) {
  return session == nullptr ? not_available_here("lookup") : session->compile(command, span);
}

Result<TransformPtr> make_iplocation(const spl2::IplocationCommand& command,
                                     LookupSession* session) {
  return session == nullptr ? not_available_here("iplocation") : session->compile(command);
}

}  // namespace lynxdb::query
