#include "services/notify/digest.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <array>

#include "query/output/number_text.h"
#include "services/notify/normalize.h"
#include "services/notify/text.h"

namespace lynxdb::notify {
namespace {

constexpr std::size_t kChatLinkBytesMax = 1500;
constexpr std::array<DigestLimits, 7> kChatLimits = {{{10, 10, 900},
                                                      {10, 10, 400},
                                                      {10, 3, 300},
                                                      {10, 1, 200},
                                                      {5, 1, 150},
                                                      {2, 1, 120},
                                                      {1, 1, 60}}};

std::string labels_text(const Alert& alert, std::size_t bytes_max) {
  std::vector<std::string> pairs;
  for (const auto& [name, value] : alert.labels)
    if (name != "alertname")
      pairs.push_back(absl::StrCat(name, "=", clipped(value, bytes_max / 2)));
  return one_line(absl::StrJoin(pairs, ", "), bytes_max);
}

std::string second_text(std::int64_t ns) { return time_text(ns - ns % 1'000'000'000); }

std::string facts_text(const Alert& alert) {
  std::string text;
  if (alert.count != 0) text = output::counted(alert.count, "event") + ", ";
  if (alert.value) text += "value " + output::rounded_number(value_text(*alert.value)) + ", ";
  const std::string start = second_text(alert.starts_ns);
  if (alert.ends_ns == 0) return absl::StrCat(text, "since ", start);
  const std::string end = second_text(alert.ends_ns);
  return start == end ? absl::StrCat(text, "at ", start)
                      : absl::StrCat(text, "from ", start, " to ", end);
}

std::string details_text(const Alert& alert, std::size_t line_bytes) {
  std::string text = labels_text(alert, line_bytes);
  absl::StrAppend(&text, text.empty() ? "" : "\n", facts_text(alert));
  std::string notes;
  for (const auto& [name, value] : alert.annotations)
    if (name != "summary") absl::StrAppend(&notes, "\n", name, ": ", clipped(value, line_bytes));
  return text + readable(notes, 2 * line_bytes);
}

std::string title_of(const Message& message) {
  const auto resolved =
      static_cast<std::size_t>(std::ranges::count_if(message.alerts, &Alert::is_resolved));
  const std::size_t firing = message.alerts.size() - resolved;
  std::string state = absl::AsciiStrToUpper(std::string(to_string(message.kind)));
  if (firing > 0 && resolved > 0) {
    absl::StrAppend(&state, ":", firing, ", RESOLVED:", resolved);
  } else if (message.alerts.size() > 1) {
    absl::StrAppend(&state, ":", message.alerts.size());
  }
  return one_line(absl::StrCat("[", state, "] ", message.rule), 120);
}

Tone tone_of(const Message& message) {
  if (message.kind == Kind::kResolved || message.kind == Kind::kTest || message.report)
    return Tone::kGood;
  const bool is_mild = std::ranges::all_of(message.alerts, [](const Alert& alert) {
    const std::string_view severity = value_of(alert.labels, "severity");
    return severity == "warning" || severity == "info";
  });
  return is_mild || message.kind == Kind::kLate ? Tone::kWarning : Tone::kBad;
}

Digest::Entry report_entry(const Report& report, std::size_t line_bytes) {
  Digest::Entry entry{report.summary, "for " + report.time, ""};
  std::size_t lines = 0;
  for (const absl::string_view line : absl::StrSplit(report.table, '\n', absl::SkipEmpty())) {
    const std::string text = one_line({line.data(), line.size()}, line_bytes);
    if (entry.samples.size() + text.size() > 3 * line_bytes) break;
    absl::StrAppend(&entry.samples, lines++ == 0 ? "" : "\n", text);
  }
  if (const std::size_t shown = std::max<std::size_t>(lines, 2) - 2; shown < report.rows)
    absl::StrAppend(&entry.details, "; the table shows ", shown, " of them");
  if (!report.notes.empty())
    entry.details += "\n" + readable(absl::StrJoin(report.notes, "\n"), line_bytes);
  return entry;
}

}  // namespace

std::string headline_of(const Message& message, const Alert& alert, std::size_t bytes_max) {
  std::string text(value_of(alert.annotations, "summary"));
  if (one_line(text, bytes_max).find_first_not_of(' ') == std::string::npos) {
    const std::string labels = labels_text(alert, bytes_max);
    text = absl::StrCat(message.rule.empty() ? "Alert" : message.rule, labels.empty() ? "" : ": ",
                        labels);
  }
  const bool is_exception = alert.is_resolved && message.kind != Kind::kResolved;
  return one_line(is_exception ? "Resolved: " + text : text, bytes_max);
}

Digest make_digest(const Message& message, const DigestLimits& limits) {
  Digest digest{title_of(message), tone_of(message),         {}, "",
                message.link,      message.report != nullptr};
  if (message.report) digest.entries.push_back(report_entry(*message.report, limits.line_bytes));
  const std::size_t shown = std::min(message.alerts.size(), limits.alerts);
  for (std::size_t i = 0; i < shown; ++i) {
    const Alert& alert = message.alerts[i];
    std::vector<std::string> lines;
    if (i < limits.alerts_with_samples)
      for (const std::string& line : alert.samples)
        lines.push_back(readable(line, limits.line_bytes));
    digest.entries.push_back({headline_of(message, alert, limits.line_bytes),
                              details_text(alert, limits.line_bytes), absl::StrJoin(lines, "\n")});
  }
  if (shown < message.alerts.size())
    digest.footer = output::counted(message.alerts.size() - shown, "more alert") + " not shown. ";
  if (message.kind == Kind::kLate) digest.footer += "This was detected after it happened. ";
  digest.footer += "LynxDB message " + message.id;
  return digest;
}

std::string render_within(const Message& message, std::size_t bytes_max,
                          const std::function<std::string(const Digest&)>& render) {
  std::string text;
  for (const DigestLimits& limits : kChatLimits) {
    Digest digest = make_digest(message, limits);
    if (digest.link.size() > kChatLinkBytesMax) digest.link.clear();
    text = render(digest);
    if (text.size() <= bytes_max) break;
  }
  return text;
}

std::string entries_text(const Digest& digest) {
  std::string text;
  for (const Digest::Entry& entry : digest.entries)
    absl::StrAppend(&text, text.empty() ? "" : "\n\n", entry.headline, "\n", entry.details,
                    entry.samples.empty() ? "" : "\n", entry.samples);
  return text;
}

}  // namespace lynxdb::notify
