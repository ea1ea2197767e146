#include "cli/shell/known_fields.h"

#include <ranges>
#include <set>

#include "cli/exit_code.h"
#include "cli/query/pipe_input.h"
#include "cli/query/query_setup.h"
#include "cli/query/remote_range.h"
#include "cli/query/run_query.h"
#include "cli/remote/server_call.h"
#include "platform/client/address.h"

namespace lynxdb::cli {
namespace {

int find_in_files(const Session& given, std::set<std::string>& names) {
  Session session = given;
  session.arguments.quiet = true;
  if (session.arguments.dialect == "logql") session.arguments.dialect.reset();
  session.console = Console({.quiet = true, .color = given.streams.color_wanted});
  const MakeWriter make = into([&](const event::EventBatch& batch) {
    for (const event::Field& field : batch.fields())
      if (field.column->null_count() < batch.rows()) names.insert(field.name);
  });
  return run_query(session, "search * | head 1000", {.make = make, .explains_no_rows = true});
}

int find_on_server(const Session& session, std::set<std::string>& names) {
  TRY(or_usage_error(session, refuse_input_flags(session)));
  auto range = TRY(or_usage_error(session, remote_range(session)));
  range.emplace_back("top", "0");
  const ServerReply outcome =
      TRY(get_from_server(session, client::with_parameters("/api/v1/fields", range)));
  for (const std::string& field : json_items(outcome.data, "fields"))
    names.insert(json_string_member(field, "name"));
  return kExitOk;
}

bool is_printable(const std::string& name) { return !name.empty() && visible_text(name) == name; }

}  // namespace

OrExit<std::vector<std::string>> find_fields(const Session& session) {
  std::set<std::string> names;
  const int code = choose_mode(session) == Mode::kServer ? find_on_server(session, names)
                                                         : find_in_files(session, names);
  if (code != kExitOk) return std::unexpected(code);
  return std::views::filter(names, is_printable) | std::ranges::to<std::vector>();
}

}  // namespace lynxdb::cli
