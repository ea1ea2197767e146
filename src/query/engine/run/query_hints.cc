#include "query/engine/run/query_hints.h"

#include <algorithm>
#include <set>

#include "query/engine/run/misread_values.h"

namespace lynxdb::query {

void QueryHints::check(const spl2::Command& command, const Shape& before, bool is_last) {
  for (std::string& hint : missing_column_hints(command, before))
    execution_.hints.add(std::move(hint));
  hint_at_reversed_range(command, options_.now_ns, execution_.hints);
  if (!options_.newest_first && is_last &&
      std::holds_alternative<spl2::ContextCommand>(command.node))
    execution_.hints.add(
        "context returns the newest event first: add | reverse to read in file order");
}

void QueryHints::watch_values(const spl2::Pipeline& pipeline,
                              std::vector<TransformPtr>& transforms) {
  if (TransformPtr values = watch_misread_values(pipeline, execution_.hints))
    transforms.insert(transforms.begin(), std::move(values));
}

// Extracted values are not there yet for the watch at the start.
void QueryHints::watch_extracted(const Plan& plan, std::size_t place,
                                 std::vector<TransformPtr>& transforms) {
  const std::string& name = plan.commands[place].command.name;
  if (name != "parse" && name != "rex" && !name.starts_with("unpack_")) return;
  spl2::Pipeline readers;
  for (std::size_t next = place + 1; next < plan.commands.size(); ++next)
    if (!is_filter(readers.commands.emplace_back(plan.commands[next].command))) break;
  if (TransformPtr values = watch_misread_values(readers, execution_.hints))
    transforms.push_back(std::move(values));
}

// Rows of a CTE have the fields that the query made.
void QueryHints::watch_fields(const spl2::Pipeline& pipeline, const Plan& plan,
                              const ShapeOfCte& cte, bool is_reading, OpenShard& shard) {
  if (std::ranges::any_of(plan.sources, &spl2::SourceName::cte)) return;
  watch_values(pipeline, shard.transforms);
  MissingFields missing(pipeline, Shape(), cte);
  // Other nodes may have what this one lacks.
  if (shard.remote != nullptr && !shard.remote->is_on_this_node()) {
    if (&pipeline == query_.main.get()) unwatched_ = std::move(missing);
    return;
  }
  // A reading that only counts skips the inputs of evals, which would seem to be missing.
  const auto is_scanned = [&](const std::string& name) { return plan.scan.reads(name); };
  if (is_reading && !std::ranges::all_of(missing.names(), is_scanned)) return;
  TransformPtr watch = missing.watch();
  if (watch == nullptr) return;
  shard.transforms.insert(shard.transforms.begin(), std::move(watch));
  missing_.push_back(std::move(missing));
}

void QueryHints::watch_found_events(const Plan& plan, const Shape& result, const ShapeOfCte& cte,
                                    OpenShard& shard) {
  const std::size_t filters = FoundEvents::filters_of(plan);
  if (filters == plan.commands.size()) return;
  spl2::Pipeline behind;
  for (std::size_t i = filters; i < plan.commands.size(); ++i)
    behind.commands.push_back(plan.commands[i].command);
  found_.emplace(plan, MissingFields(behind, plan.shapes[filters], cte).names(),
                 shard.remote != nullptr);
  if (result.columns) found_->expect_columns(*result.columns);
  shard.transforms.insert(shard.transforms.begin() + static_cast<std::ptrdiff_t>(filters),
                          found_->watch());
}

void QueryHints::see_result(const std::optional<event::EventBatch>& batch) {
  if (unwatched_ && batch) result_.see(*batch);
  if (found_ && batch) found_->see_result(*batch);
  if (found_ && !batch) found_->end_result();
  has_rows_ = has_rows_ || batch.has_value();
  if (!has_rows_)
    for (const std::string& hint : query_.hints_if_empty) execution_.hints.add(hint);
}

std::vector<std::string> QueryHints::all(std::vector<std::string> of_reading) const {
  std::vector<std::string> hints = unquoted_.hints();
  const bool lacks_quotes = !hints.empty();
  for (std::string& hint : of_reading)
    if (std::ranges::find(hints, hint) == hints.end()) hints.push_back(std::move(hint));
  std::set<std::string> known;
  const auto has_unseen = [](const MissingFields& fields) { return !fields.missing({}).empty(); };
  if (std::ranges::any_of(missing_, has_unseen)) known = profile_.known_fields();
  std::set<std::string> told;
  // Behind `head 0`, or in an empty file, nothing shows which fields there are.
  const bool has_read = options_.newest_first || profile_.progress().events > 0;
  for (const MissingFields& missing : missing_) {
    if (!has_read) break;
    std::vector<std::string> advice = missing.hints(known, !options_.newest_first, !lacks_quotes);
    if (!advice.empty()) told.merge(missing.missing(known));
    for (std::string& hint : advice)
      if (std::ranges::find(hints, hint) == hints.end()) hints.push_back(std::move(hint));
  }
  if (found_) found_->add_hints(told, hints);
  return hints;
}

void QueryHints::add_format_hints(const OpenSource& open, std::vector<std::string>& hints) const {
  if (unwatched_) {
    // If the search finds events, a column of nulls is about them, and its own fields exist.
    const FormatHints found(query_, {}, result_.suspects(*query_.main, unwatched_->names()));
    const event::EventBatch sample =
        found.wants_sample() ? found.read_sample(options_, open) : event::EventBatch();
    if (sample.rows() > 0) return found.add(sample, hints);
  }
  std::set<std::string> suspects;
  if (unwatched_ && result_.is_blank() && !unwatched_->names().empty())
    suspects = unwatched_->missing(profile_.known_fields());
  const FormatHints formats(query_, hints, std::move(suspects));
  if (!formats.wants_sample()) return;
  if (options_.newest_first) return formats.add(formats.read_sample(options_, open), hints);
  if (const auto first = profile_.first_events()) formats.add(*first, hints);
}

}  // namespace lynxdb::query
