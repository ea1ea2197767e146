#include "cli/status/overview.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/status/attention.h"
#include "cli/status/node_table.h"
#include "cli/status/readable.h"
#include "cli/terminal/result_output.h"
#include "cli/terminal/terminal.h"
#include "platform/base/clock.h"

namespace lynxdb::cli {
namespace status {
namespace {

using ScreenLines = std::vector<std::string>;

void add_wrapped(std::string_view prefix, std::string_view text, std::size_t width,
                 ScreenLines& lines) {
  std::string indent(prefix);
  for (const std::string& line : wrapped(text, width - prefix.size())) {
    lines.push_back(indent + line);
    indent.assign(prefix.size(), ' ');
  }
}

bool is_cluster(const Json& cluster) { return cluster["nodes"].items().size() > 1; }

std::string tolerance_of(const Json& cluster) {
  const Json failures = cluster["failures_survived"];
  if (failures.number() == 0) return ", none to spare";
  return ", can lose " + readable_count(failures.number()) + " more";
}

std::string verdict_of(const Json& status) {
  const Json cluster = status["cluster"];
  const std::vector<Json> nodes = cluster["nodes"].items();
  const auto up = std::ranges::count_if(nodes, [](const Json& node) {
    return printable(node["state"]) == "alive" || printable(node["state"]) == "draining";
  });
  const std::string health = printable(status["health"]);
  const std::string summary =
      joined({is_cluster(cluster)
                  ? fmt::format("{} of {} nodes up{}", up, nodes.size(), tolerance_of(cluster))
                  : "single server",
              printable(cluster["effect"])},
             "; ");
  const std::string word = health == "healthy"     ? "Healthy"
                           : health == "degraded"  ? "Degraded"
                           : health == "unhealthy" ? "Unhealthy"
                                                   : health;
  return word + ": " + summary;
}

std::string partitions_fact(const Json& cluster) {
  const Json partitions = cluster["partitions"];
  const auto some = [&](std::string_view name, std::string_view words) {
    const double count = partitions[name].number();
    return count == 0 ? "" : readable_count(count) + " " + std::string(words);
  };
  const std::string trouble =
      joined({some("leaderless", "leaderless"), some("under_min_isr", "not accepting writes"),
              some("under_replicated", "under-replicated")},
             ", ");
  return joined({readable_count(partitions["total"].number()) + " total",
                 trouble.empty() ? "all in sync" : trouble,
                 "replication factor " + readable_count(cluster["replication_factor"].number()),
                 cluster["ready_for_restart"].is_true() ? "ready for a restart" : ""},
                ", ");
}

std::string tls_fact(const std::string& tls) {
  if (tls == "automatic") return "mutual TLS, trusted through the object store";
  if (tls == "configured") return "mutual TLS, with the certificates of cluster.tls";
  return tls == "off" ? "open to anyone: cluster.tls.auto is false" : tls;
}

ScreenLines facts_of(const Json& status, std::int64_t now_ns, std::size_t width) {
  const auto count = [&](std::string_view object, std::string_view name) {
    return readable_count(status[object][name].number());
  };
  const Json cluster = status["cluster"];
  const bool has_peers = is_cluster(cluster);
  ScreenLines lines;
  add_wrapped("Server      ",
              joined({has_peers ? printable(cluster["node_id"]) : "",
                      "version " + printable(status["version"]),
                      "up " + readable_seconds(status["uptime_seconds"].number()),
                      count("queries", "active") + " queries running"},
                     ", "),
              width, lines);
  add_wrapped("Events      ",
              fmt::format("{} stored; {}{} today, {}/s", count("events", "total"),
                          has_peers ? "this node received " : "", count("events", "today"),
                          count("events", "ingest_rate")),
              width, lines);
  const std::optional<std::int64_t> backup_ns = time_ns_of(status["last_backup"]);
  const std::string backup =
      backup_ns ? readable_seconds(static_cast<double>(now_ns - *backup_ns) / 1e9) : "";
  add_wrapped(
      "Storage     ",
      joined({readable_bytes(status["storage"]["used_bytes"].number()),
              has_peers ? ""
                        : "disk " + readable_percent(status["storage"]["usage_percent"].number()) +
                              " full",
              "retention " + printable(status["retention"]["policy"]),
              backup.empty() ? "" : "last backup " + backup + " ago"},
             ", "),
      width, lines);
  if (has_peers) add_wrapped("Partitions  ", partitions_fact(cluster), width, lines);
  if (const std::string tls = printable(cluster["tls"]); !tls.empty())
    add_wrapped("Peer port   ", tls_fact(tls), width, lines);
  if (status["alerts"]["rules"].number() > 0)
    add_wrapped("Alerts      ",
                fmt::format("{} firing, {} pending, {} rules", count("alerts", "firing"),
                            count("alerts", "pending"), count("alerts", "rules")),
                width, lines);
  return lines;
}

ScreenLines nodes_within(const Json& cluster, std::int64_t now_ns, TerminalSize room) {
  std::vector<Json> nodes = cluster["nodes"].items();
  if (nodes.size() <= 1) return {};
  const std::size_t total = nodes.size();
  if (total + 1 > room.height) {
    std::ranges::stable_partition(
        nodes, [](const Json& node) { return printable(node["state"]) != "alive"; });
    nodes.resize(room.height - 2);
  }
  ScreenLines lines = node_table(nodes, now_ns, room.width, false).lines;
  if (nodes.size() < total)
    lines.push_back(clipped(fmt::format("and {} more: lynxdb cluster nodes", total - nodes.size()),
                            room.width));
  return lines;
}

ScreenLines attention_within(const std::vector<std::string>& items, TerminalSize room) {
  if (items.empty()) return {"Nothing needs attention."};
  ScreenLines lines{"Needs attention"};
  for (std::size_t i = 0; i < items.size(); ++i) {
    const std::size_t before = lines.size();
    add_wrapped("- ", items[i], room.width, lines);
    if (lines.size() + (i + 1 < items.size() ? 1 : 0) <= room.height) continue;
    lines.resize(i == 0 ? room.height - 1 : before);
    lines.push_back(clipped(i == 0
                                ? "see the rest: lynxdb status --all"
                                : fmt::format("and {} more: lynxdb status --all", items.size() - i),
                            room.width));
    break;
  }
  return lines;
}

std::string overview_of(const Json& status, TerminalSize screen, bool has_color) {
  constexpr std::size_t kSpacingLines = 5;  // Three blank ones, the command and the next prompt.
  constexpr std::size_t kSectionLinesMin = 4;
  const std::int64_t now_ns = base::real_clock().wall_ns();
  const std::size_t width = std::max<std::size_t>(screen.width, 30);
  ScreenLines verdict = wrapped(verdict_of(status), width);
  const ScreenLines facts = facts_of(status, now_ns, width);
  const std::size_t fixed = verdict.size() + facts.size() + kSpacingLines;
  const std::size_t room = std::max(screen.height, fixed + 2 * kSectionLinesMin) - fixed;
  // Problems get the room before a long list of nodes does.
  const std::size_t nodes_min = is_cluster(status["cluster"]) ? kSectionLinesMin : 0;
  const ScreenLines attention = attention_within(attention_items(status, now_ns),
                                                 {.width = width, .height = room - nodes_min});
  const ScreenLines nodes =
      nodes_within(status["cluster"], now_ns, {.width = width, .height = room - attention.size()});
  if (const std::size_t end = verdict[0].find(':'); has_color && end != std::string::npos) {
    const std::string health = printable(status["health"]);
    const int color = health == "healthy" ? 32 : health == "degraded" ? 33 : 31;
    verdict[0] = fmt::format("\x1b[1;{}m{}\x1b[0m{}", color, verdict[0].substr(0, end),
                             verdict[0].substr(end));
  }
  return joined({joined(verdict, "\n"), joined(nodes, "\n"), joined(facts, "\n"),
                 joined(attention, "\n")},
                "\n\n") +
         "\n";
}

std::optional<output::WriterOptions> summary_options(const Session& session) {
  const Result<output::WriterOptions> options = writer_options(session);
  if (session.arguments.own<OverviewFlags>().all || !options.has_value() || !options->terminal ||
      options->format != output::OutputFormat::kAuto)
    return std::nullopt;
  return *options;
}

}  // namespace
}  // namespace status

int print_status(const Session& session, const std::string& json) {
  const std::optional<output::WriterOptions> options = status::summary_options(session);
  if (!options) return print_object(session, json);
  const std::string text = status::overview_of(status::Json(json), terminal_size(), options->color);
  return print_colored_data(session.console, text) ? kExitOk : kExitFailure;
}

int print_nodes(const Session& session, const std::string& json) {
  const std::string nodes = json_member(json, "nodes").value_or("[]");
  const std::optional<output::WriterOptions> options = status::summary_options(session);
  if (!options) {
    // A table of every field would cut most of its cells.
    const Result<output::WriterOptions> asked = writer_options(session);
    if (asked.has_value() && asked->terminal && asked->format == output::OutputFormat::kAuto)
      return print_object(session, nodes);
    return print_rows(session, json_elements(nodes));
  }
  const status::NodeTable table = status::node_table(
      status::Json(nodes).items(), base::real_clock().wall_ns(), options->width, true);
  if (!print_data(session.console, status::joined(table.lines, "\n") + "\n")) return kExitFailure;
  if (!table.hidden_columns.empty())
    session.console.hint("no room for " + status::joined(table.hidden_columns, ", ") +
                         "; --all shows every field");
  return kExitOk;
}

}  // namespace lynxdb::cli
