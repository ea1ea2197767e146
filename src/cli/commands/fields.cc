// lynxdb fields: what fields the events have, or the values of one.
#include <string>
#include <utility>

#include "cli/command.h"
#include "cli/query/field_name_match.h"
#include "cli/query/field_rows.h"
#include "cli/query/pipe_input.h"
#include "cli/query/remote_fields.h"
#include "cli/query/run_query.h"
#include "platform/base/text.h"
#include "query/engine/field_summary.h"

namespace lynxdb::cli {
namespace {

void declare_fields_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<FieldsFlags>();
  declare_input_flags(flags, arguments);
  flags.value("--source", "LABEL", arguments.source,
              "only events from this source; * is a wildcard");
  flags.toggle("--values", own.values, "show the 50 most frequent values of the field NAME");
  flags.value("--prefix", "TEXT", own.prefix, "only fields whose names start with this prefix");
  declare_run_flags(flags, arguments);
  flags.value("--index", "NAME", arguments.index, "only this index of a server");
}

// Quoted for SPL2.
std::string in_quotes(std::string_view text) { return '"' + base::backslashed(text, "\"\\") + '"'; }

// Collects the summary and hands its rows to the writer of the format that was asked for.
class SummaryWriter final : public output::Writer {
 public:
  SummaryWriter(const Session& session, std::unique_ptr<output::Writer> rows)
      : session_(session), rows_(std::move(rows)) {}

  Result<> write(const event::EventBatch& batch) override {
    summary_.add(batch);
    return {};
  }

  Result<> finish() override {
    const event::EventBatch rows =
        summary_.rows(wanted_fields(session_.arguments, summary_.names()));
    written_ = rows.rows();
    for (const std::string& hint : summary_.hints()) session_.console.hint(hint);
    if (rows.rows() == 0) {
      session_.console.hint(no_fields_hint(session_.arguments, summary_.names()));
      return {};
    }
    TRY(rows_->write(rows));
    return rows_->finish();
  }

  std::optional<std::uint64_t> rows_written() const override { return written_; }

 private:
  const Session& session_;
  std::unique_ptr<output::Writer> rows_;
  query::FieldSummary summary_;
  std::uint64_t written_ = 0;
};

// Without rows, says that the name must be exact here: the input cannot be read for a nearer one.
class ValuesWriter final : public output::Writer {
 public:
  ValuesWriter(const Session& session, std::unique_ptr<output::Writer> rows)
      : session_(session), rows_(std::move(rows)) {}

  Result<> write(const event::EventBatch& batch) override {
    any_ = any_ || batch.rows() > 0;
    return rows_->write(batch);
  }

  Result<> finish() override {
    const std::string& name = session_.arguments.positionals.front();
    if (!any_)
      session_.console.hint("no event has a field '" + name + "'; lynxdb fields " + name +
                            " shows fields with such a name");
    return rows_->finish();
  }

  std::optional<std::uint64_t> rows_written() const override { return rows_->rows_written(); }

 private:
  const Session& session_;
  std::unique_ptr<output::Writer> rows_;
  bool any_ = false;
};

int run_values(const Session& session, const std::string& search, const std::string& name) {
  if (name.find('`') != std::string::npos)
    return wrong_arguments(session, kFieldsCommand, "invalid field name: " + name);
  const MakeWriter make = [&session](const output::WriterOptions& options,
                                     output::OutputBuffer& out,
                                     query::SpillSpace& spill) -> std::unique_ptr<output::Writer> {
    return std::make_unique<ValuesWriter>(session, output::make_writer(options, out, spill));
  };
  // By a name of its own: the field may be called count, as a column of the result is.
  return run_query(session, search + " | eval value=`" + name + "` | top 50 value",
                   {.make = make, .explains_no_rows = true});
}

int run_fields_command(const Session& given) {
  // --source filters here; it is no label.
  Session session = given;
  const std::string search =
      session.arguments.source
          ? "search source=" + in_quotes(*std::exchange(session.arguments.source, std::nullopt))
          : "search *";
  const std::vector<std::string>& words = session.arguments.positionals;
  if (words.size() > 1)
    return wrong_arguments(session, kFieldsCommand, "fields takes at most one name");
  const auto& own = session.arguments.own<FieldsFlags>();
  if (own.values && words.empty())
    return wrong_arguments(session, kFieldsCommand, "--values needs the name of a field");
  if (session.arguments.dialect == "logql")
    return wrong_arguments(session, kFieldsCommand, "fields takes no query, and so no LogQL");
  if (choose_mode(session) == Mode::kServer) return run_remote_fields(given);
  if (own.values) return run_values(session, search, words.front());
  const MakeWriter summary = [&session](
                                 const output::WriterOptions& options, output::OutputBuffer& out,
                                 query::SpillSpace& spill) -> std::unique_ptr<output::Writer> {
    output::WriterOptions rows = options;
    rows.aggregate_result = true;
    rows.columns.reset();
    return std::make_unique<SummaryWriter>(session, make_field_rows_writer(rows, out, spill));
  };
  return run_query(session, search, {.make = summary, .explains_no_rows = true});
}

}  // namespace

const Command kFieldsCommand = {.name = "fields",
                                .alias = "f",
                                .arguments = "[NAME [FILE...]]",
                                .summary = "list fields, or the values of one field",
                                .declare_flags = declare_fields_flags,
                                .run = run_fields_command,
                                .words_before_files = 1};

}  // namespace lynxdb::cli
