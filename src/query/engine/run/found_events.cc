#include "query/engine/run/found_events.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <atomic>
#include <map>

#include "query/engine/run/missing_fields.h"
#include "query/engine/run/usual_names.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/traits.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kNoRowsHint = "no rows: ";

// What all events have in place of that field, or "".
std::string substitute_hint(const std::string& name) {
  if (const std::string_view expression = date_part_expression(name); !expression.empty())
    return fmt::format("to create {0}: | eval {0} = {1}", name, expression);
  const std::string usual = usual_name_for(name, {});
  if (usual == event::kRaw) return fmt::format("in plain text, {}", kRawTextAdvice);
  return usual.empty() ? "" : fmt::format("in place of {}, try {}", name, usual);
}

}  // namespace

bool explains_no_rows(const std::vector<std::string>& hints) {
  return std::ranges::any_of(hints,
                             [](const std::string& hint) { return hint.starts_with(kNoRowsHint); });
}

class FoundEvents::Watch final : public Transform {
 public:
  struct Field {
    std::vector<std::string> stored;
    mutable std::atomic<bool> exists{false};
  };

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    if (batch.rows() > 0 && !has_events) has_events = true;
    for (const auto& [name, field] : fields)
      if (!field.exists && has_value_in(batch, field.stored)) field.exists = true;
    return batch;
  }

  std::map<std::string, Field> fields;
  mutable std::atomic<bool> has_events{false};
  bool sees_all = true;  // Not where a store leaves out what later commands drop.
};

FoundEvents::FoundEvents(const Plan& plan, const std::set<std::string>& fields, bool is_partial)
    : watch_(std::make_shared<Watch>()), is_partial_(is_partial) {
  // Thinning for `stats` keeps a value of every field that it reads.
  const bool hides_values = plan.scan.thinning && plan.scan.thinning->keep->command() != "stats";
  watch_->sees_all = !hides_values && (!plan.scan.limit || plan.scan.limit->order.empty());
  const auto is_scanned = [&](const std::string& name) {
    return plan.scan.reads(name) && std::ranges::count(plan.scan.only_filtered_by, name) == 0;
  };
  for (const PlannedCommand& planned : plan.commands) {
    const auto* stats = std::get_if<spl2::StatsCommand>(&planned.command.node);
    const auto* dedup = std::get_if<spl2::DedupCommand>(&planned.command.node);
    if (stats != nullptr) lone_key_ = stats->by.size() == 1 ? stats->by.front().output : "";
    if (dedup != nullptr) lone_key_ = dedup->fields.size() == 1 ? dedup->fields.front() : "";
    if (stats != nullptr || dedup != nullptr)
      grouping_ = planned.command.name;
    else if (spl2::traits_of(planned.command).count == spl2::Traits::Count::kAny)
      lone_key_.clear();
  }
  // A field that the result does not depend on is not read, and would seem to be missing.
  for (const std::string& name : fields)
    if (is_scanned(name)) watch_->fields[name].stored = stored_fields_of(name);
}

std::size_t FoundEvents::filters_of(const Plan& plan) {
  std::size_t filters = 0;
  while (filters < plan.transforms && is_filter(plan.commands[filters].command)) ++filters;
  return filters;
}

TransformPtr FoundEvents::watch() const { return watch_; }

void FoundEvents::expect_columns(const std::vector<std::string>& columns) {
  null_columns_.insert(columns.begin(), columns.end());
}

void FoundEvents::see_result(const event::EventBatch& batch) {
  has_rows_ = true;
  if (const event::ColumnPtr* key = lone_key_.empty() ? nullptr : batch.find(lone_key_)) {
    has_null_key_ = has_null_key_ || (*key)->null_count() > 0;
    has_other_key_ = has_other_key_ || (*key)->null_count() < batch.rows();
  }
  std::erase_if(null_columns_,
                [&](const std::string& name) { return has_value_in(batch, {&name, 1}); });
}

std::string FoundEvents::no_rows_hint(const std::vector<std::string>& lacking) const {
  if (lacking.empty() && watch_->has_events)
    return "the search finds events, but the commands after it keep none";
  if (lacking.empty()) return "the search finds nothing, or the commands after it keep nothing";
  if (is_partial_)
    return fmt::format("the search finds nothing, its events lack {}, or later commands drop them",
                       fmt::join(lacking, " or "));
  return fmt::format("the search finds events, but they have no field {}",
                     fmt::join(lacking, ", "));
}

void FoundEvents::add_hints(const std::set<std::string>& told,
                            std::vector<std::string>& hints) const {
  if (has_null_key_ && has_other_key_)
    hints.push_back(fmt::format(
        "{0} keeps the rows without {1} as one group; search {1}=* drops them, as Splunk does",
        grouping_, lone_key_));
  if (!has_ended_ || (!watch_->has_events && !is_partial_)) return;
  std::vector<std::string> lacking;
  for (const auto& [name, field] : watch_->fields)
    if (!field.exists) lacking.push_back(name);
  if (!has_rows_) {
    const bool is_told =
        !lacking.empty() &&
        std::ranges::all_of(lacking, [&](const std::string& name) { return told.contains(name); });
    const auto reason = std::ranges::find_if(hints, [&](const std::string& hint) {
      return is_told && hint.find("no field") != std::string::npos &&
             hint.find(lacking.front()) != std::string::npos;
    });
    if (reason != hints.end())
      reason->insert(0, kNoRowsHint);
    else
      hints.push_back(std::string(kNoRowsHint) + no_rows_hint(lacking));
  }
  for (const auto& [name, field] : watch_->fields) {
    if (told.contains(name)) continue;
    const bool is_lacking = !field.exists && !is_partial_ && watch_->sees_all;
    if (has_rows_ && is_lacking && !null_columns_.empty())
      hints.push_back(fmt::format("the events found have no field {}", name));
    else if (has_rows_ && null_columns_.contains(name))
      hints.push_back(fmt::format("{} is null in all rows of the result", name));
    else if (has_rows_ || field.exists)
      continue;
    if (has_rows_ && !watch_->sees_all) continue;  // Events that were left out may have it.
    if (std::string hint = substitute_hint(name); !field.exists && !hint.empty())
      hints.push_back(std::move(hint));
  }
}

}  // namespace lynxdb::query
