#include "services/queries/restricted_view.h"

#include <absl/strings/str_replace.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "query/engine/restricted_scan.h"
#include "query/engine/transforms/field_names.h"
#include "query/spl2/expansion/rewriter.h"
#include "services/queries/materialized.h"
#include "services/queries/query_text.h"

namespace lynxdb::queries {
namespace {

// A regular expression, because searches ignore case and `=` takes "07" for 7.
std::string exact_names_regex(std::span<const std::string> patterns) {
  std::string choices;
  for (const std::string& pattern : patterns)
    choices += (choices.empty() ? "" : "|") +
               absl::StrReplaceAll(spl2::regex_of_text(pattern), {{"\\*", ".*"}});
  return spl2_string("(?s)\\A(?:" + choices + ")\\z");
}

// What the caller's roles show of these indexes, each of which it may read. One role that covers
// them all gives just its own `where`, so that the scan is the same as with a typed filter.
std::vector<query::ScanGrant> scan_grants(const auth::Rights& rights,
                                          const std::vector<spl2::SourceName>& indexes) {
  std::vector<query::ScanGrant> grants;
  for (const auth::RolePtr& role : rights.grants()) {
    const auto is_covered = [&](const spl2::SourceName& index) {
      return auth::covers(role->indexes, index.name);
    };
    const auto adds_to = [&](const spl2::SourceName& index) {
      return is_covered(index) && (!role->is_filtered() || !rights.reads_whole(index.name));
    };
    if (!role->can(auth::Ability::kRead) || std::ranges::none_of(indexes, adds_to)) continue;
    std::string search = role->where;
    const auto require = [&search](const std::string& condition) {
      search = search.empty() ? condition : fmt::format("{} AND ({})", condition, search);
    };
    if (!role->sources.empty()) require("_source=~" + exact_names_regex(role->sources));
    if (!std::ranges::all_of(indexes, is_covered))
      require("_index=~" + exact_names_regex(role->indexes));
    grants.push_back({std::move(search), role->hide});
  }
  if (std::ranges::count(indexes, auth::kAuditIndex, &spl2::SourceName::name) > 0)
    grants.push_back({"_index=~" + exact_names_regex({{std::string(auth::kAuditIndex)}}), {}});
  return grants;
}

// Events share their batches with those of other callers. Once their rows are filtered out, their
// fields remain as empty columns, whose names commands such as `table *` would show.
class VisibleFieldsSource final : public query::Source {
 public:
  explicit VisibleFieldsSource(query::SourcePtr source) : source_(std::move(source)) {}

  Result<std::optional<event::EventBatch>> next() override {
    std::optional<event::EventBatch> batch = TRY(source_->next());
    if (!batch) return batch;
    std::vector<event::Field> fields;
    for (const event::Field& field : batch->fields())
      if (field.column->null_count() < batch->rows() || field.name == query::kFilteredField)
        fields.push_back(field);
    if (fields.size() < batch->field_count()) batch->replace_fields(std::move(fields));
    return batch;
  }
  void stop() override { source_->stop(); }
  Progress progress() const override { return source_->progress(); }
  // A scan knows only the fields of its indexes, and one that is filtered by source knows none.
  std::vector<std::string> known_fields() const override { return source_->known_fields(); }
  query::RemoteGroups* remote_groups() override { return source_->remote_groups(); }

 private:
  const query::SourcePtr source_;
};

class RestrictedView final : public QueryView {
 public:
  RestrictedView(std::shared_ptr<QueryView> view, const auth::Caller& caller, bool is_audited)
      : view_(std::move(view)), caller_(caller), is_audited_(is_audited) {}

  Result<query::SourcePtr> open(const std::vector<spl2::SourceName>& names,
                                const query::ScanRequest& request,
                                query::Execution& execution) override {
    if (const auto found = TRY(find_materialized(*this, names))) {
      note_reads(found->layout->inputs);
      return view_->open(names, request, execution);
    }
    const std::vector<spl2::SourceName> allowed = TRY(allowed_of(names));
    note_reads(allowed);
    const auto open = [&](const query::ScanRequest& scan) {
      return view_->open(allowed, scan, execution);
    };
    if (!caller_.is_bound()) return open(request);
    const auto open_visible = [&]() -> Result<query::SourcePtr> {
      const auto is_whole = [this](const spl2::SourceName& index) {
        return caller_.sees_whole(index.name);
      };
      if (caller_.rights().uses_roles() && !std::ranges::all_of(allowed, is_whole))
        return query::open_restricted(scan_grants(caller_.rights(), allowed), request,
                                      execution.now_ns, open);
      if (caller_.sources().empty()) return open(request);
      return query::open_filtered(
          "| where match(_source, " + exact_names_regex(caller_.sources()) + ")",
          std::string(event::kSource), request, open);
    };
    query::SourcePtr source = TRY(open_visible());
    return query::SourcePtr(std::make_shared<VisibleFieldsSource>(std::move(source)));
  }

  // How much was read or skipped would tell what the events of others hold.
  const event::ScanCounters& counters() const override {
    return caller_.is_bound() ? no_counters_ : view_->counters();
  }
  std::map<std::string, event::NodeWork> work() const override {
    return caller_.is_bound() ? QueryView::work() : view_->work();
  }
  std::vector<std::string> indexes() const override {
    std::vector<std::string> names = view_->indexes();
    std::erase_if(names, [this](const std::string& name) { return !caller_.sees(name); });
    return names;
  }
  query::LogPosition log_end() const override { return view_->log_end(); }
  std::vector<query::SegmentSize> segments(const std::vector<spl2::SourceName>& names,
                                           const query::ScanRequest& request) const override {
    const auto allowed = allowed_of(names);
    return allowed ? view_->segments(*allowed, request) : std::vector<query::SegmentSize>();
  }
  bool spreads() const override { return view_->spreads(); }
  const auth::Caller* caller() const override { return &caller_; }
  std::vector<event::MissingEvents> missing() const override { return view_->missing(); }
  const metadata::State* state() const override { return view_->state(); }

 private:
  void note_reads(const std::vector<spl2::SourceName>& indexes) const {
    if (is_audited_)
      for (const spl2::SourceName& index : indexes) caller_.note_read(index.name);
  }

  Result<std::vector<spl2::SourceName>> allowed_of(
      const std::vector<spl2::SourceName>& names) const {
    std::vector<spl2::SourceName> allowed;
    for (const spl2::SourceName& name : names) {
      if (!name.glob) TRY(caller_.check_read(name.name));
      if (!name.glob && !caller_.is_bound()) {
        allowed.push_back(name);
        continue;
      }
      // Also a plain name: the hint about one without events would name the indexes of others.
      const query::WildcardPattern glob = query::field_glob(name.name);
      for (const std::string& index : view_->indexes())
        if (name.glob ? glob.matches(index) && caller_.sees(index) : index == name.name)
          // As a pattern, which never means a materialised view of the same name.
          allowed.push_back({.name = index, .glob = is_view_name(*this, index), .span = name.span});
    }
    return allowed;
  }

  const std::shared_ptr<QueryView> view_;
  const auth::Caller& caller_;
  const bool is_audited_;
  const event::ScanCounters no_counters_;
};

}  // namespace

std::shared_ptr<QueryView> restricted_view(std::shared_ptr<QueryView> view,
                                           const auth::Caller& caller, bool is_audited) {
  return std::make_shared<RestrictedView>(std::move(view), caller, is_audited);
}

std::string visibility_of(const auth::Caller* caller) {
  if (caller == nullptr || !caller->is_bound()) return "all";
  std::string text;
  for (const auth::RolePtr& role : caller->rights().grants())
    if (role->can(auth::Ability::kRead))
      text += fmt::format("{}{}{}{:?}", role->indexes, role->sources, role->hide, role->where);
  return text;
}

}  // namespace lynxdb::queries
