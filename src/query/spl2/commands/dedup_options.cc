#include "query/spl2/commands/dedup_options.h"

#include <utility>

#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/hints/splunk_meaning.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// Numbers the runs of rows with the same key, in `_run`.
void number_key_runs(Rewriter& out, const Names& fields, Names& helpers) {
  std::vector<ExprPtr> texts;
  for (const std::string& name : fields) texts.push_back(out.call("tostring", {out.field(name)}));
  out.eval("_key", out.call("json_array", std::move(texts)));
  out.add("streamstats",
          StreamstatsCommand{.current = false,
                             .aggregates = {out.aggregate("last", out.field("_key"), "_last_key")},
                             .by = {}});
  Aggregate changes = out.aggregate(
      "count", out.binary(out.field("_key"), Op::kNe, out.field("_last_key")), "_run");
  changes.counts_condition = true;
  out.running(std::move(changes));
  helpers.insert(helpers.end(), {"_key", "_last_key", "_run"});
}

}  // namespace

bool read_dedup_options(Context& context, DedupOptions& options) {
  while (!context.at_command_end() && at_option(context)) {
    if (!parse_option(context, "dedup",
                      {{"keepempty", &options.keeps_empty},
                       {"consecutive", &options.is_consecutive},
                       {"keepevents", &options.keeps_events}}))
      return false;
    context.cursor.accept(',');
  }
  return true;
}

void add_dedup(Context& context, DedupCommand command, const DedupOptions& options,
               std::vector<Command>& commands) {
  Rewriter out(context, commands);
  const Names fields = command.fields;
  const ExprPtr has_keys = has_all_keys(out.keys(fields));
  const bool keeps_empty = options.keeps_empty.value_or(false);
  if (!keeps_empty && !options.keeps_events && (options.keeps_empty || context.splunk()))
    out.where(has_keys);
  Names helpers;
  if (options.is_consecutive) {
    number_key_runs(out, fields, helpers);
    command.fields = {"_run"};
  }
  if (!keeps_empty && !options.keeps_events) {
    out.add("dedup", std::move(command));
  } else {
    out.number_rows("_copy", command.fields);
    const ExprPtr is_early = out.binary(out.field("_copy"), Op::kLe,
                                        out.value(static_cast<std::int64_t>(command.count)));
    out.eval("_copy", out.call("if", {has_keys, is_early, out.value(true)}));
    if (!options.keeps_events) out.where(out.field("_copy"));
    for (const std::string& name : options.keeps_events ? fields : Names())
      out.eval(name, out.call("if", {out.field("_copy"), out.field(name), out.value({})}));
    helpers.emplace_back("_copy");
  }
  if (!helpers.empty()) out.remove(helpers);
}

}  // namespace lynxdb::spl2
