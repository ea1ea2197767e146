// logql_tenant tenants=("a", ...): keeps the events of these tenants, where "" stands for none.
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <functional>
#include <ranges>
#include "data/event/label_fields.h"
#include "data/event/stream_marks.h"
#include "query/engine/logql/arguments.h"
#include "query/engine/logql/row_filter.h"
#include "query/logql/stored/event_labels.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kTenantField = "tenant";

// Whether the field `tenant` of an event with these attached names is its tenant. An event that has
// none, as before feature level 8, cannot tell a header from content, so its field counts.
bool names_its_tenant(std::string_view names) {
  bool has_classes = false;
  bool is_from_header = false;
  bool is_attached = false;
  event::for_each_entry(names, [&](std::string_view entry) {
    is_attached |= entry == kTenantField;
    if (!event::is_mark_entry(entry)) return;
    const event::Mark kind = event::kind_of_mark(entry);
    has_classes |= kind == event::Mark::kClasses;
    is_from_header |= kind == event::Mark::kAdded && event::text_of_mark(entry) == kTenantField;
  });
  return has_classes ? is_from_header : is_attached || names.empty();
}

// `wanted` is sorted.
std::vector<std::uint32_t> rows_of_tenants(const std::vector<std::string>& wanted,
                                           const event::EventBatch& batch) {
  const event::Column* const tenants = batch.column(kTenantField);
  const event::NameLists names(logql::label_names_of(batch), batch.rows());
  const auto counts =
      names.lists | std::views::transform(names_its_tenant) | std::ranges::to<std::vector>();
  std::vector<std::uint32_t> kept;
  kept.reserve(batch.rows());
  std::string tenant;
  for (std::uint32_t row = 0; row < batch.rows(); ++row) {
    tenant.clear();
    if (counts[names.list_of_row[row]] && tenants != nullptr && !tenants->is_null(row))
      event::append_text(tenants->view(row), tenant);
    if (std::ranges::binary_search(wanted, tenant)) kept.push_back(row);
  }
  return kept;
}

class LogqlTenantCommand final : public LogqlCommand {
 public:
  using LogqlCommand::LogqlCommand;

  spl2::Traits traits() const override { return spl2::UsualTraits::kFilter; }
  spl2::FieldUse fields() const override {
    const std::vector<std::string> reads{std::string(kTenantField),
                                         std::string(event::kLabelNames)};
    return {reads, reads, spl2::FieldUse::Output::kAdds};
  }
  bool is_repeatable(bool /*has_stored_time*/) const override { return true; }
  Result<TransformPtr> build_transform(const CompileContext& /*context*/) const override {
    LogqlArguments::List wanted = arguments().value_or("tenants", LogqlArguments::List());
    std::ranges::sort(wanted);
    return logql_row_filter(std::bind_front(rows_of_tenants, std::move(wanted)));
  }
};

bool parse_logql_tenant(spl2::Context& context, std::string_view word,
                        std::vector<spl2::Command>& commands) {
  return parse_logql_command(context, word, 0, {"tenants"}, make_plain_command<LogqlTenantCommand>,
                             commands);
}

}  // namespace

extern constexpr CommandWords kLogqlTenantWords = {
    {"logql_tenant", parse_logql_tenant, false, "tenants=(...)", R"(tenants=("a", ""))",
     "keeps the events of Loki's tenants"},
};

}  // namespace lynxdb::query
