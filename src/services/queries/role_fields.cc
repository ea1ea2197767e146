#include "services/queries/role_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "data/event/attached_fields.h"
#include "platform/base/suggest.h"
#include "query/engine/engine.h"
#include "query/engine/hidden_fields.h"
#include "query/engine/plan/field_usage.h"
#include "query/engine/run/shard_text.h"
#include "services/auth/permission.h"
#include "services/queries/query_service.h"
#include "services/queries/query_text.h"

namespace lynxdb::queries {
namespace {

constexpr std::chrono::seconds kRoleCheckTime{5};
constexpr std::uint64_t kRoleSampleEvents = 10'000;

struct RoleField {
  std::string name;
  bool is_hidden = false;  // Otherwise `where` names it.

  bool is_among(const std::set<std::string>& stored) const {
    if (is_hidden) {
      const query::HiddenFields hidden({&name, 1});
      return std::ranges::any_of(stored, [&](const std::string& field) {
        return hidden.effect_on(field) > query::HiddenFields::Effect::kLinesOnly;
      });
    }
    query::FieldSet read;
    read.add(name);
    return std::ranges::any_of(stored,
                               [&](const std::string& field) { return read.may_read(field); });
  }
};

Result<std::vector<RoleField>> fields_of_role(const auth::Role& role) {
  std::vector<RoleField> fields;
  fields.reserve(role.hide.size());
  for (const std::string& name : role.hide) fields.push_back({name, true});
  if (role.where.empty()) return fields;
  const spl2::Query filter =
      TRY(query::read_shard_text("| search " + role.where, base::kNewestFeatureLevel));
  for (const spl2::Command& command : filter.main->commands) {
    const auto* const search = std::get_if<spl2::SearchCommand>(&command.node);
    if (search == nullptr) continue;
    const query::FieldSet read = query::fields_of(*search->expr);
    for (const std::string& name : read.names())
      if (!name.starts_with('_')) fields.push_back({name, false});
  }
  return fields;
}

// Hiding any field also hides these, so they would make every name look right.
bool stands_for_line(std::string_view field) {
  return field == event::kRaw || field == event::kAttachedValues || field == event::kAttachedNames;
}

bool reads_all_of(const auth::Rights& caller, const auth::Role& role) {
  const auto reads_whole = [&](const std::string& pattern) { return caller.reads_whole(pattern); };
  return role.indexes.empty() ? caller.reads_everything()
                              : std::ranges::all_of(role.indexes, reads_whole);
}

std::string missing_field_text(const RoleField& field, const std::set<std::string>& known,
                               bool saw_all) {
  const std::vector<std::string_view> names(known.begin(), known.end());
  const std::optional<std::string> nearest = base::suggest(field.name, names);
  return fmt::format("`{}` names the field '{}', which {} in the role's indexes has{}",
                     field.is_hidden ? "hide" : "where", field.name,
                     saw_all ? "no event" : "no recent event",
                     nearest ? fmt::format("; did you mean '{}'?", *nearest) : "");
}

}  // namespace

RoleFieldCheck::RoleFieldCheck(QueryService& queries, const auth::Rights* caller)
    : queries_(queries),
      caller_(caller),
      deadline_(std::chrono::steady_clock::now() + kRoleCheckTime) {}

std::vector<std::string> RoleFieldCheck::warnings(const auth::Role& role) {
  std::vector<std::string> found;
  if (role.hide.empty() && role.where.empty()) return found;
  if (caller_ != nullptr && !reads_all_of(*caller_, role)) return found;
  if (const Result<> done = find_missing(role, found); !done)
    found.push_back("its fields were not compared with the events: " + done.error().message);
  return found;
}

Result<> RoleFieldCheck::find_missing(const auth::Role& role, std::vector<std::string>& warnings) {
  std::vector<RoleField> missing = TRY(fields_of_role(role));
  if (view_ == nullptr) view_ = TRY(queries_.open_view({.deadline = deadline_}));
  std::vector<std::string> indexes = view_->indexes();
  std::erase_if(indexes, [&](const std::string& index) {
    return index.starts_with('_') || !auth::covers(role.indexes, index);
  });
  std::set<std::string> known;
  bool saw_all = true;
  for (const std::string& index : indexes) {
    if (missing.empty()) break;
    const Sample* const sample = TRY(sample_of(index));
    known.insert(sample->fields.begin(), sample->fields.end());
    saw_all = saw_all && sample->events < kRoleSampleEvents;
    std::erase_if(missing, [&](const RoleField& field) { return field.is_among(sample->fields); });
  }
  if (known.empty()) return {};
  for (const RoleField& field : missing)
    if (saw_all || !is_in_any_event(field.name, indexes))
      warnings.push_back(missing_field_text(field, known, saw_all));
  return {};
}

Result<const RoleFieldCheck::Sample*> RoleFieldCheck::sample_of(const std::string& index) {
  if (const auto found = samples_.find(index); found != samples_.end()) return &found->second;
  Sample sample;
  const auto add = [&sample](const event::EventBatch& batch) {
    sample.events += batch.rows();
    for (const event::Field& field : batch.fields())
      if (!stands_for_line(field.name) && field.column->null_count() < batch.rows())
        sample.fields.insert(field.name);
  };
  TRY(read({index}, fmt::format("| head {}", kRoleSampleEvents), add));
  return &(samples_[index] = std::move(sample));
}

// For a rare field. False if time runs out, and for a pattern.
bool RoleFieldCheck::is_in_any_event(const std::string& field,
                                     const std::vector<std::string>& indexes) {
  const Result<std::string> quoted = spl2_field(field);
  if (!quoted || field.find('*') != std::string::npos) return false;
  bool is_found = false;
  const Result<> done = read(indexes, fmt::format("| where isnotnull({}) | head 1", *quoted),
                             [&is_found](const event::EventBatch&) { is_found = true; });
  return done && is_found;
}

Result<> RoleFieldCheck::read(const std::vector<std::string>& indexes, const std::string& commands,
                              const std::function<void(const event::EventBatch&)>& visit) {
  const auto time_left = std::chrono::duration_cast<std::chrono::milliseconds>(
      deadline_ - std::chrono::steady_clock::now());
  if (time_left.count() <= 0) return Error{ErrorCode::kTimeout, "there was not enough time"};
  spl2::Query scan = TRY(query::read_shard_text(commands, queries_.parse_options("").level));
  spl2::Pipeline pipeline = *scan.main;
  pipeline.explicit_from = true;
  for (const std::string& index : indexes) pipeline.sources.push_back({index, false, false, {}});
  scan.main = std::make_shared<const spl2::Pipeline>(std::move(pipeline));
  query::QueryOptions options = queries_.tail_options(*view_);
  options.threads = 1;
  options.timeout = time_left;
  const auto running =
      TRY(query::start(std::make_shared<const spl2::Query>(std::move(scan)), std::move(options),
                       std::bind_front(&QueryView::open, view_.get())));
  while (const std::optional<event::EventBatch> batch = TRY(running->next())) visit(*batch);
  return {};
}

}  // namespace lynxdb::queries
