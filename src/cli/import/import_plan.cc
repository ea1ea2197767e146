#include "cli/import/import_plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "cli/arguments/time_range.h"
#include "cli/import/import_flags.h"
#include "cli/ingest/send_files.h"
#include "cli/remote/server_target.h"
#include "cli/resume/resume_job.h"
#include "platform/base/hash.h"
#include "platform/base/index_name.h"

namespace lynxdb::cli {
namespace {

bool is_store_url(std::string_view word) {
  return word.starts_with("http://") || word.starts_with("https://");
}

// Empty if the arguments fit.
std::string history_mistake(const Arguments& given) {
  if (std::ranges::none_of(given.positionals, is_store_url))
    return "a log store's URL must start with http:// or https://; files take no time range, "
           "--match, --tenant, --ca-file, --state-dir or --unconfirmed";
  const auto& own = given.own<ImportFlags>();
  if (given.positionals.size() > 1 || given.time_fields.size() > 1 ||
      own.tenant.value_or("").find('|') != std::string::npos)
    return "import one URL, tenant and time field at a time";
  if (own.transform || own.delimiter || own.exact || given.format || given.encoding)
    return "--transform, --delimiter, --encoding, --exact and --format apply only to files";
  if (!given.since && !given.from) return "give a time range, such as --since 30d or --from DATE";
  if (given.index && !base::is_index_name(*given.index))
    return "invalid index name '" + *given.index + "'";
  return {};
}

Result<Period> history_range(const Session& session) {
  const std::int64_t now_ns = base::real_clock().wall_ns();
  const TimeRange given = TRY(time_range(session, now_ns));
  const auto rounded = [&](std::optional<std::int64_t> ns) {
    return std::min(ns.value_or(now_ns), now_ns) / kMillisecondNs * kMillisecondNs;
  };
  const Period range{rounded(given.from_ns), rounded(given.to_ns)};
  if (range.from_ns < range.to_ns) return range;
  return Error{ErrorCode::kInvalidArgument, "the time range is empty or in the future"};
}

}  // namespace

void declare_history_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<ImportFlags>();
  flags.value("--since", "DURATION", arguments.since, "with a URL: import this much history");
  flags.value("--from", "TIME", arguments.from, "with a URL: start of the time range");
  flags.value("--to", "TIME", arguments.to, "with a URL: end of the time range (default now)");
  flags.value("--match", "TEXT", own.match,
              "with a URL: a stream selector or index pattern (default: everything)");
  flags.value("--tenant", "NAME", own.tenant, "with a URL: the Loki tenant");
  flags.value("--ca-file", "FILE", own.ca_file, "with a URL: its certificate authority");
  flags.value("--state-dir", "DIR", arguments.declare<ResumeFlags>().state_directory,
              "with a URL: where to save progress (default ~/.local/state/lynxdb/import)");
  declare_unconfirmed_flag(flags, arguments);
}

bool asks_for_history(const Arguments& arguments) {
  const auto& own = arguments.own<ImportFlags>();
  return std::ranges::any_of(arguments.positionals, is_store_url) || arguments.since ||
         arguments.from || arguments.to || own.match || own.tenant || own.ca_file ||
         arguments.own<ResumeFlags>().state_directory || arguments.own<ResumeFlags>().unconfirmed;
}

Result<ImportPlan> plan_import(const Session& session) {
  const Arguments& given = session.arguments;
  const auto& own = given.own<ImportFlags>();
  if (const std::string mistake = history_mistake(given); !mistake.empty())
    return Error{ErrorCode::kInvalidArgument, mistake};
  ImportPlan plan;
  plan.range = TRY(history_range(session));
  plan.server = TRY(client_options(session));
  plan.batch_events = TRY(send_batch_lines(session));
  plan.retry_max = TRY(send_time_limit(session));
  plan.index = given.index.value_or("main");
  plan.labels = TRY(send_labels(session, "url"));
  plan.from = TRY(connect_to_store(session));

  plan.identity = fmt::format("{}\n{}\n{}\n{}", plan.from.url, own.match.value_or(""),
                              own.tenant.value_or(""), fmt::join(given.time_fields, ","));
  plan.sourcetype = fmt::format("import-{:08x}", base::crc32c(plan.identity));
  plan.identity += fmt::format("\n{}\n{}", fmt::join(plan.server.servers, ","), plan.index);
  for (const auto* flag : {&given.since, &given.from, &given.to, &given.zone})
    plan.identity += '\n' + flag->value_or("");

  std::erase_if(plan.labels, [&](const auto& label) {
    return label.first != "X-Host" && (label.first != "X-Source" || !given.source);
  });
  plan.labels.emplace_back("X-Index", plan.index);
  plan.labels.emplace_back("X-Source-Type", plan.sourcetype);
  if (own.tenant) plan.labels.emplace_back("X-Scope-OrgID", *own.tenant);
  return plan;
}

}  // namespace lynxdb::cli
