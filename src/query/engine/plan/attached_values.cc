#include "query/engine/plan/attached_values.h"

#include <algorithm>
#include <variant>
#include <vector>

#include "data/event/attached_fields.h"
#include "data/event/label_fields.h"
#include "query/engine/plan/field_usage.h"
#include "query/engine/rows/from_function.h"
#include "query/spl2/descriptor.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {
namespace {

// Nesting is bounded by the parser, here and for pipelines.
bool has_word_term(const spl2::SearchPtr& expr) {
  using enum spl2::SearchKind;
  if (expr == nullptr) return false;
  return expr->kind == kText || expr->kind == kTerm || expr->kind == kCase ||
         std::ranges::any_of(expr->args, has_word_term);
}

bool reads_attached(const spl2::Command& command) {
  if (const auto* search = std::get_if<spl2::SearchCommand>(&command.node))
    return has_word_term(search->expr);
  if (const auto* transaction = spl2::arguments_of<spl2::TransactionCommand>(command))
    return (transaction->startswith && has_word_term(transaction->startswith->search)) ||
           (transaction->endswith && has_word_term(transaction->endswith->search));
  // It reads all fields, and such a set names none.
  if (const auto* facets = std::get_if<spl2::FacetsCommand>(&command.node))
    return facets->condition &&
           fields_of(*facets->condition).names().contains(std::string(event::kAttachedValues));
  // Elasticsearch queries name the column in expressions.
  return fields_before(command, FieldSet()).names().contains(std::string(event::kAttachedValues));
}

bool reads_label_names(const spl2::Command& command) {
  return fields_before(command, FieldSet()).names().contains(std::string(event::kLabelNames));
}

// The number of commands up to and including the last one that `reads`.
std::size_t end_of_readers(const Plan& plan, bool (*reads)(const spl2::Command&)) {
  std::size_t end = plan.commands.size();
  while (end > 0 && !reads(plan.commands[end - 1].command)) --end;
  return end;
}

// A subsearch without a source inherits `reads_cte`.
bool searches_foreign_rows(const spl2::Pipeline& pipeline, bool reads_cte) {
  reads_cte = reads_cte || std::ranges::any_of(pipeline.sources, &spl2::SourceName::cte);
  bool has_foreign_rows = reads_cte || pipeline.continues;
  bool has_searched = false;
  for (const spl2::Command& command : pipeline.commands) {
    const bool searches = reads_attached(command);
    if (searches && has_foreign_rows) return true;
    has_searched = has_searched || searches;
    // `context` runs the search again on the neighbours, to tell which of them are matches.
    if (has_searched && std::holds_alternative<spl2::ContextCommand>(command.node)) return true;
    has_foreign_rows = has_foreign_rows || rereads(command);
    for (const spl2::PipelinePtr& sub : spl2::subsearches_of(command)) {
      if (searches_foreign_rows(*sub, reads_cte)) return true;
      has_foreign_rows = true;
    }
  }
  return false;
}

}  // namespace

bool searches_other_scans(const spl2::Query& query) {
  return searches_foreign_rows(*query.main, false) ||
         std::ranges::any_of(query.ctes, [](const spl2::Cte& cte) {
           return searches_foreign_rows(*cte.pipeline, false);
         });
}

void request_attached_values(Plan& plan, bool is_needed_behind) {
  ScanRequest& scan = plan.scan;
  // A set of all fields names none.
  if (scan.all_fields && end_of_readers(plan, reads_label_names) > 0)
    scan.fields.emplace_back(event::kLabelNames);
  const std::size_t readers_end = end_of_readers(plan, reads_attached);
  const bool reads_raw = scan.all_fields || std::ranges::count(scan.fields, event::kRaw) > 0;
  if (!reads_raw || (readers_end == 0 && !is_needed_behind)) return;
  std::erase(scan.fields, event::kAttachedValues);
  std::erase(scan.only_filtered_by, event::kAttachedValues);
  scan.fields.emplace_back(event::kAttachedValues);
  if (!is_needed_behind && readers_end <= scan.whole_filters)
    scan.only_filtered_by.emplace_back(event::kAttachedValues);
}

TransformPtr drop_attached_values(const Plan& plan) {
  const auto ends_here = [&plan](bool (*reads)(const spl2::Command&)) {
    const std::size_t end = end_of_readers(plan, reads);
    return end > 0 && end <= plan.transforms;
  };
  std::vector<std::string_view> names;
  if (ends_here(reads_attached)) names.push_back(event::kAttachedValues);
  if (ends_here(reads_label_names)) names.push_back(event::kLabelNames);
  if (names.empty()) return nullptr;
  return make_transform([names](event::EventBatch batch) {
    for (const std::string_view name : names) batch.remove(name);
    return batch;
  });
}

}  // namespace lynxdb::query
