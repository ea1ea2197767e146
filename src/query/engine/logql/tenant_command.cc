// logql_tenant tenants=("a", ...): keeps the events of these tenants, where "" stands for none.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/label_fields.h"
#include "data/event/stream_marks.h"
#include "query/engine/logql/arguments.h"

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

class BatchTenants {
 public:
  explicit BatchTenants(const event::EventBatch& batch)
      : tenants_(batch.column(kTenantField)),
        // Batches that come straight from ingest have the stored column.
        names_(batch.column(batch.find(event::kLabelNames) != nullptr ? event::kLabelNames
                                                                      : event::kAttachedNames),
               batch.rows()) {
    counts_.reserve(names_.lists.size());
    for (const std::string_view list : names_.lists) counts_.push_back(names_its_tenant(list));
  }

  // Empty for none. Lasts until the next call.
  std::string_view of(std::size_t row) {
    if (!counts_[names_.list_of_row[row]] || tenants_ == nullptr || tenants_->is_null(row))
      return {};
    text_.clear();
    event::append_text(tenants_->view(row), text_);
    return text_;
  }

 private:
  const event::Column* const tenants_;
  const event::NameLists names_;
  std::vector<bool> counts_;  // For each of names_.
  std::string text_;
};

class LogqlTenantTransform final : public Transform {
 public:
  explicit LogqlTenantTransform(std::vector<std::string> tenants) : tenants_(std::move(tenants)) {
    std::ranges::sort(tenants_);
  }

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    BatchTenants tenants(batch);
    std::vector<std::uint32_t> kept;
    kept.reserve(batch.rows());
    for (std::uint32_t row = 0; row < batch.rows(); ++row)
      if (std::binary_search(tenants_.begin(), tenants_.end(), tenants.of(row)))
        kept.push_back(row);
    if (kept.size() == batch.rows()) return batch;
    return batch.take(kept);
  }
  std::string_view command() const override { return "LogQL"; }

 private:
  std::vector<std::string> tenants_;
};

class LogqlTenantCommand final : public LogqlCommand {
 public:
  using LogqlCommand::LogqlCommand;

  static Result<LogqlCommandPtr> make(LogqlArguments given) {
    return LogqlCommandPtr(std::make_shared<LogqlTenantCommand>(std::move(given)));
  }

  spl2::Traits traits() const override { return spl2::UsualTraits::kFilter; }
  spl2::FieldUse fields() const override {
    const std::vector<std::string> reads{std::string(kTenantField),
                                         std::string(event::kLabelNames)};
    return {reads, reads, spl2::FieldUse::Output::kAdds};
  }
  bool is_repeatable(bool /*has_stored_time*/) const override { return true; }
  Result<TransformPtr> build_transform(const CompileContext& /*context*/) const override {
    return TransformPtr(std::make_shared<LogqlTenantTransform>(
        arguments().value_or("tenants", LogqlArguments::List())));
  }
};

bool parse_logql_tenant(spl2::Context& context, std::string_view word,
                        std::vector<spl2::Command>& commands) {
  return parse_logql_command(context, word, 0, {"tenants"}, LogqlTenantCommand::make, commands);
}

}  // namespace

extern constexpr CommandWords kLogqlTenantWords = {
    {"logql_tenant", parse_logql_tenant, false, "tenants=(...)", R"(tenants=("a", ""))",
     "keeps the events of Loki's tenants"},
};

}  // namespace lynxdb::query
