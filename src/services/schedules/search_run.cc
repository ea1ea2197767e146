#include "services/schedules/search_run.h"

#include <fmt/format.h>

#include <utility>
#include <variant>

#include "platform/base/percent_encoding.h"
#include "query/engine/commands/view_commands.h"
#include "query/engine/parse_query.h"
#include "query/output/local_times.h"
#include "query/spl2/traits.h"
#include "services/alerting/rule_reader.h"
#include "services/auth/caller.h"
#include "services/notify/text.h"
#include "services/queries/table_guard.h"
#include "services/schedules/progress.h"
#include "services/schedules/report.h"
#include "services/tables/query_writer.h"
#include "services/tables/steering.h"

namespace lynxdb::schedules {
namespace {

Error untrusted_input(const std::string& what) {
  return {ErrorCode::kForbidden, "it depends on " + what + " that someone with other rights stored",
          "check that, and store it again as the search's author"};
}

// Counts the writes in the run's progress, and leaves out those of an earlier attempt. A table
// changes in the same command as the count. Events are recognised by their batch id.
class OnceWriter final : public lookups::Writer, public queries::TableGuard {
 public:
  OnceWriter(const RunParts& parts, const SearchRun& run, tables::Author author,
             const spl2::Query& query)
      : parts_(parts),
        run_(run),
        author_(std::move(author)),
        vetting_(query, auth::Access(author_.caller.get()), parts.metadata.state()->records) {}

  Result<> check(const spl2::Command& command) override {
    if (query::as_view_command(command) != nullptr)
      return Error{ErrorCode::kInvalidArgument, "a scheduled search cannot change a view"};
    return writer_of(author_)->check(command);
  }

  Result<> write_table(const spl2::OutputLookupCommand& command, const lookups::WrittenRows& rows,
                       query::Execution& execution) override {
    return once([&](Progress& next) {
      tables::Author author = author_;
      author.commit_with = next.change();
      return writer_of(author)->write_table(command, rows, execution);
    });
  }

  Result<> collect(const spl2::CollectCommand& command, const lookups::WrittenRows& rows,
                   query::Execution& execution) override {
    return once([&](Progress& next) {
      Result<> stored = writer_of(author_)->collect(command, rows, execution);
      if (stored || stored.error().cause != ErrorCause::kBatchIdReused) return stored;
      next.fail("collect was interrupted, and its rows have changed since; some may be missing");
      return Result<>();
    });
  }

  std::shared_ptr<lookups::Tables> guard(std::shared_ptr<lookups::Tables> stored) const override {
    const auto vet = [vetting = vetting_, &store = parts_.metadata](
                         const std::string& name, const lookups::Table& table) -> Result<> {
      if (TRY(vetting.opened(name, table, store.state()->records)).trust != auth::Trust::kOther)
        return {};
      return untrusted_input("a table '" + name + "'");
    };
    return tables::vetted_tables(std::move(stored), vet);
  }

  bool has_left_out() const { return has_left_out_; }

 private:
  std::shared_ptr<lookups::Writer> writer_of(const tables::Author& author) const {
    return make_writer(parts_.lookups, parts_.ingester, author,
                       fmt::format("{}/{}", run_.id(), writes_));
  }

  Progress progress() const {
    return {parts_.metadata.state()->records, run_.search.id, run_.search.audience};
  }

  Result<> once(const std::function<Result<>(Progress& next)>& write) {
    Progress next = progress();
    if (next.value.running().tick_ns() != run_.tick_ns)
      return Error{ErrorCode::kCancelled, "another node has finished this run"};
    if (next.value.running().writes() >= ++writes_) {
      has_left_out_ = true;
      return {};
    }
    next.value.mutable_running()->set_writes(writes_);
    TRY(write(next));
    // If the record has changed in any other way, the conflict makes the run try again.
    if (progress().value.running().writes() >= writes_) return {};
    return next.commit(parts_.metadata);
  }

  const RunParts& parts_;
  const SearchRun& run_;
  const tables::Author author_;
  const tables::TableVetting vetting_;
  std::uint32_t writes_ = 0;
  bool has_left_out_ = false;
};

Result<tables::Author> callers_of(auth::Authority& authority, const SearchRun& run) {
  const std::string& audience = run.search.audience;
  tables::Author author{.client = "its schedule", .request_id = run.id()};
  auth::Caller::Request reading = TRY(alerting::rule_request(audience, run.rights.reads));
  reading.title = "the search";
  metadata::ApiKey named = *reading.key;  // For the audit log.
  named.name = "schedule of " + run.search.name;
  reading.key = std::make_shared<const metadata::ApiKey>(std::move(named));
  author.reader = std::make_shared<const auth::Caller>(std::move(reading), authority.audit());
  if (run.rights.author == nullptr) {
    if (authority.mode() == auth::Mode::kEnforce) author.caller = author.reader;
    return author;
  }
  auth::Caller::Request request;
  request.key = run.rights.author;
  request.needs = auth::Permission::kQuery;
  request.route = "schedule";
  request.roles = authority.roles();
  request.rule_audience = audience;
  request.id = run.id();
  author.caller = std::make_shared<const auth::Caller>(std::move(request), authority.audit());
  return author;
}

Result<std::shared_ptr<const spl2::Query>> parse_as_author(const queries::QueryService& service,
                                                           const ScheduledSearch& search,
                                                           const auth::Caller* author) {
  spl2::ParseOptions options = service.parse_options(search.schedule.zone, author);
  options.dialect = spl2::dialect_named(search.dialect).value_or(spl2::Dialect::kLynx);
  auto parsed = query::parse_query(search.query, options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return Error{ErrorCode::kInvalidArgument, errors->front().message};
  auto& tree = std::get<spl2::Query>(parsed);
  if (service.vet(author, search.query, options, tree) == auth::Trust::kOther)
    return untrusted_input("a saved search, macro, event type or tag");
  // Without keys only a local caller may schedule a write, but anyone may change a macro.
  if (author == nullptr && spl2::first_write(tree) != nullptr) {
    options.definitions = nullptr;
    options.saved_search = nullptr;
    if (!std::holds_alternative<spl2::Query>(query::parse_query(search.query, options)))
      return Error{ErrorCode::kForbidden,
                   "without keys, a search that writes cannot use macros or other searches",
                   "put their text into its query, or turn keys on"};
  }
  return std::make_shared<const spl2::Query>(std::move(tree));
}

std::string report_link(const ScheduledSearch& search, const queries::TimeBounds& bounds) {
  return fmt::format("/#q={}&from={}&to={}{}", base::percent_encode(search.query),
                     bounds.from_ns ? notify::time_text(*bounds.from_ns) : "all",
                     bounds.to_ns ? notify::time_text(*bounds.to_ns) : "now",
                     search.dialect.empty() ? "" : "&dialect=" + search.dialect);
}

}  // namespace

Result<RunResult> execute(const RunParts& parts, const SearchRun& run,
                          const std::shared_ptr<queries::QueryJob>& job) {
  const ScheduledSearch& search = run.search;
  const tables::Author author = TRY(callers_of(parts.authority, run));
  const auto query = TRY(parse_as_author(parts.queries, search, author.caller.get()));
  const auto longest = parts.queries.limits().runtime_max;
  job->deadline = longest.count() == 0 ? std::chrono::steady_clock::time_point::max()
                                       : std::chrono::steady_clock::now() + longest;
  const queries::ActivityPtr activity = parts.activities.add(
      {"query", search.query, search.from, search.to}, {author.caller.get(), author.client});
  activity->on_cancel([job] { job->cancellation.cancel(); });
  queries::QueryContext context(parts.queries, *job, run.tick_ns, *activity, author.reader);
  // A late run must not see the events of the next one.
  queries::TimeBounds bounds = TRY(context.time_bounds(
      search.from, search.to.empty() ? "now" : search.to, search.schedule.zone));
  TRY(query::yield_to_own_range(*query, run.tick_ns, bounds.from_ns, bounds.to_ns));
  const auto writer = std::make_shared<OnceWriter>(parts, run, author, *query);
  context.allow_writes(*query, writer);
  queries::QueryView* const view = TRY(context.view());
  const auto open = [&](const auto& names, auto&... scan) {
    for (const spl2::SourceName& name : names)
      if (author.caller != nullptr) author.caller->note_read(name.name);
    return view->open(names, scan...);
  };
  const auto running = TRY(context.start(limited(context, query, 0, kReportRowsMax), bounds, open));
  queries::RowPage page = TRY(
      queries::read_page(*running, 0, kReportRowsMax, 0, context.answer_memory().get(), {}, true));
  context.finished(*running);
  RunResult result{.rows = page.total.value_or(page.rows)};
  if (run.rights.author != nullptr) {
    author.caller->count_rows(result.rows);
    author.caller->audit({.fields = {{"query", search.query}}}, false, true);
  }
  if (search.schedule.notify.empty()) return result;
  if (spl2::first_write(*query) == nullptr) result.link = report_link(search, bounds);
  notify::Report& report = *result.report;
  report.time = output::local_time(run.tick_ns, search.cron->zone());
  report.notes = queries::all_hints(*query, *running);
  if (writer->has_left_out())
    report.notes.emplace_back("this result was computed again after the search had written");
  TRY(fill_report(std::move(page), *running, context.limits(), search.cron->zone(), report));
  return result;
}

}  // namespace lynxdb::schedules
