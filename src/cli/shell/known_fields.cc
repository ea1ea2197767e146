#include "cli/shell/known_fields.h"

#include <algorithm>
#include <memory>
#include <set>

#include "cli/exit_code.h"
#include "cli/query/pipe_input.h"
#include "cli/query/query_setup.h"
#include "cli/query/remote_range.h"
#include "cli/query/run_query.h"
#include "cli/remote/server_call.h"
#include "platform/client/address.h"
#include "query/output/terminal_text.h"

namespace lynxdb::cli {
namespace {

class NamesWriter final : public output::Writer {
 public:
  explicit NamesWriter(std::set<std::string>& names) : names_(names) {}

  Result<> write(const event::EventBatch& batch) override {
    for (const event::Field& field : batch.fields())
      if (field.column->null_count() < batch.rows()) names_.insert(field.name);
    return {};
  }

 private:
  std::set<std::string>& names_;
};

int find_in_files(const Session& given, std::set<std::string>& names) {
  Session session = given;
  session.arguments.quiet = true;
  if (session.arguments.dialect == "logql") session.arguments.dialect.reset();
  session.console = Console({.quiet = true, .color = given.streams.color_wanted});
  const MakeWriter make = [&](const output::WriterOptions& /*options*/,
                              output::OutputBuffer& /*out*/,
                              query::SpillSpace& /*spill*/) -> std::unique_ptr<output::Writer> {
    return std::make_unique<NamesWriter>(names);
  };
  return run_query(session, "search * | head 1000", {.make = make, .explains_no_rows = true});
}

int find_on_server(const Session& session, std::set<std::string>& names) {
  const Result<> flags = refuse_input_flags(session);
  if (!flags.has_value()) return usage_error(session, flags.error());
  auto range = remote_range(session);
  if (!range.has_value()) return usage_error(session, range.error());
  range->emplace_back("top", "0");
  const CallOutcome outcome =
      get_from_server(session, client::with_parameters("/api/v1/fields", *range));
  if (!outcome.data) return outcome.exit_code;
  for (const std::string& field : json_elements(json_member(*outcome.data, "fields").value_or("")))
    names.insert(json_string_member(field, "name"));
  return kExitOk;
}

bool is_printable(const std::string& name) {
  std::string visible;
  output::append_visible_text(name, "", visible);
  return !name.empty() && visible == name;
}

}  // namespace

KnownFields find_fields(const Session& session) {
  std::set<std::string> names;
  KnownFields known;
  known.exit_code = choose_mode(session) == Mode::kServer ? find_on_server(session, names)
                                                          : find_in_files(session, names);
  std::ranges::copy_if(names, std::back_inserter(known.names), is_printable);
  return known;
}

}  // namespace lynxdb::cli
