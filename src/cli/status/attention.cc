#include "cli/status/attention.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace lynxdb::cli::status {
namespace {

using AttentionItems = std::vector<std::string>;
constexpr double kCertificateWarningDays = 30;
constexpr double kDiskWarningPercent = 80;
constexpr double kUploadWarningSeconds = 300;

void add_texts(const Json& list, std::string_view prefix, AttentionItems& items) {
  for (const Json& text : list.items()) items.push_back(std::string(prefix) + printable(text));
}

std::string with_advice(const Json& item) {
  return joined({printable(item["message"]), printable(item["advice"])}, ": ");
}

void add_health(const Json& status, AttentionItems& items) {
  bool has_store_problem = false;
  for (const Json& problem : status["problems"].items()) {
    items.push_back(with_advice(problem));
    has_store_problem |= printable(problem["cause"]) == "object_store";
  }
  // If there are problems, the reason is their summary.
  if (items.empty() && status["health_reason"].has_value())
    items.push_back(printable(status["health_reason"]));
  if (const std::string why = printable(status["uploads"]["problem"]);
      !why.empty() && !has_store_problem)
    items.push_back("uploads are failing: " + why);
}

void add_certificate(const Json& days, const std::string& name, AttentionItems& items) {
  // An expired one is among the problems.
  if (days.has_value() && days.number() >= 0 && days.number() < kCertificateWarningDays)
    items.push_back(fmt::format("{} expires in {:.0f}d", name, days.number()));
}

void add_machine(const std::string& name, double disk_percent, const Json& uploads,
                 AttentionItems& items) {
  if (disk_percent >= kDiskWarningPercent)
    items.push_back(fmt::format("the disk of {} is {} full", name, readable_percent(disk_percent)));
  if (uploads["oldest_seconds"].number() >= kUploadWarningSeconds)
    items.push_back(fmt::format("{} has had {} waiting for upload for {}", name,
                                readable_bytes(uploads["pending_bytes"].number()),
                                readable_seconds(uploads["oldest_seconds"].number())));
}

void add_resources(const Json& status, AttentionItems& items) {
  add_certificate(status["certificate_days_left"], "the HTTPS certificate", items);
  const std::vector<Json> nodes = status["cluster"]["nodes"].items();
  if (nodes.size() <= 1)
    add_machine("this server", status["storage"]["usage_percent"].number(), status["uploads"],
                items);
  for (const Json& node : nodes) {
    const std::string name = printable(node["node_id"]);
    add_certificate(node["certificate_days_left"], "the cluster certificate of " + name, items);
    const double disk_bytes = std::max(node["disk"]["total_bytes"].number(), 1.0);
    if (nodes.size() > 1)
      add_machine(name, 100 * node["disk"]["used_bytes"].number() / disk_bytes, node["uploads"],
                  items);
  }
}

void add_retention(const Json& retention, std::int64_t now_ns, AttentionItems& items) {
  for (const Json& loss : retention["pending"].items()) {
    const std::int64_t left_ns = time_ns_of(loss["delete_at"]).value_or(now_ns) - now_ns;
    const double bytes = loss["bytes"].number();
    items.push_back(
        fmt::format("{} events ({}) of index {} will be deleted in {}: see lynxdb indexes pending",
                    readable_count(loss["events"].number()),
                    bytes > 0 ? readable_bytes(bytes) : "not flushed yet", printable(loss["index"]),
                    readable_seconds(static_cast<double>(left_ns) / 1e9)));
  }
  add_texts(retention["warnings"], "", items);
}

}  // namespace

std::vector<std::string> attention_items(const Json& status, std::int64_t now_ns) {
  AttentionItems items;
  add_health(status, items);
  add_texts(status["alerts"]["problems"], "", items);
  add_texts(status["receivers"]["problems"], "", items);
  add_texts(status["limits"]["warnings"], "", items);
  for (const Json& sign : status["capacity"]["signs"].items()) items.push_back(with_advice(sign));
  add_resources(status, items);
  for (const char* part : {"connections", "memory"})
    if (const Json warning = status[part]["warning"]; warning.has_value())
      items.push_back(printable(warning));
  add_retention(status["retention"], now_ns, items);
  if (status["restore"].has_value())
    items.push_back(printable(status["restore"]));
  else if (status["retention"]["paused"].is_true())
    items.emplace_back("expiry is paused, so no events are deleted");
  add_texts(status["auth"]["warnings"], "", items);
  if (const Json pending = status["cluster"]["pending_min_isr"]; pending.has_value())
    items.push_back("min_isr rises to " + readable_count(pending.number()) +
                    " once enough replicas are in sync");
  add_texts(status["feature_level_held_by"], "the feature level is held back: ", items);
  return items;
}

}  // namespace lynxdb::cli::status
