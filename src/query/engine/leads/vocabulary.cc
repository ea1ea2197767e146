#include "query/engine/leads/vocabulary.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <unordered_set>
#include <utility>
#include <vector>

#include "data/patterns/exceptions.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"
#include "query/expression/patterns/regex.h"

namespace lynxdb::query::leads {
namespace {

// In these lists, each word has a space on both sides.
constexpr std::string_view kFillers =
    " the and for from with was were has have had not are this that than then after before into out"
    " now its will been all but because true false null info error failed request ";
constexpr std::string_view kChangeStems =
    " activat add adjust alter appli apply block bump cancel chang clear config configur"
    " configuration cordon creat deactivat decreas delet demot deploy deployment detach disabl"
    " downgrad drain dropp elect enabl evict expir failover flag flush increas install kill launch"
    " lower migrat migration modifi mov overrid patch paus promot publish purg rais rebalanc reboot"
    " reconfigur reduc releas reload remov renam renew replac reset resiz restart restor revert "
    "revok"
    " roll rollback rollout rotat rotation scal schedul set shutdown shutt start stopp suspend"
    " switch terminat toggl updat upgrad ";

// Times, levels, places in the code, threads, loggers and the ids of requests.
constexpr std::string_view kPreamble =
    R"(^(?:(?:(?:time=|ts=)?["\[]?(?:\d{4}[-/]\d\d[-/]\d\d[T ]|[IWEF]\d{4} )?\d\d:\d\d:\d\d\S*)"
    R"((?: (?:UTC|GMT|[A-Z]{1,2}[SD]T|CET|[+-]\d{4})\]?)?|)"
    R"((?:\[[^\]]*\] +)?\[?(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\]?:?|level=\w+|)"
    R"((?:\d+ )?\S+\.(?:go|py|java|cc|rs|js):\d+\]?:?|\S+\.\S+#\d+|\d+ --- \[[^\]]*\] \S+ +:|)"
    R"([a-z][\w.]*\.[A-Z]\w* +[-:]|(?i:(?:trace|span|request)[_.]?id)(?:: |=)\S+|[-|])\s+)+(?:msg=)?)";

bool is_listed(std::string_view word, std::string_view list) {
  return list.find(" " + std::string(word) + " ") != std::string_view::npos;
}

std::unordered_set<std::string_view> set_of(std::string_view list) {
  std::unordered_set<std::string_view> words;
  for (std::size_t at = 1; at < list.size(); at = list.find(' ', at) + 1)
    words.insert(list.substr(at, list.find(' ', at) - at));
  return words;
}

// Gives the place and size of at least one part.
template <typename Take>
void for_each_part(std::string_view name, Take take) {
  std::size_t begin = 0;
  bool follows_lower = false;
  for (std::size_t at = 0; at < name.size(); ++at) {
    const bool is_upper = name[at] != base::to_lower(name[at]);
    if (!base::is_alphanumeric(name[at]) || (is_upper && follows_lower)) {
      take(begin, at - begin);
      begin = is_upper ? at : at + 1;
    }
    follows_lower = base::is_alpha(name[at]) && !is_upper;
  }
  take(begin, name.size() - begin);
}

std::vector<std::string> parts_of_name(std::string_view name) {
  std::vector<std::string> parts;
  for_each_part(name, [&](std::size_t begin, std::size_t size) {
    parts.push_back(base::lower_case(name.substr(begin, size)));
  });
  return parts;
}

bool has_part(std::string_view name, std::string_view list) {
  return std::ranges::any_of(parts_of_name(name),
                             [&](const std::string& part) { return is_listed(part, list); });
}

bool is_in_word(char c) {
  return base::is_alphanumeric(c) || c == '_' || c == '-' || c == '.' ||
         static_cast<unsigned char>(c) >= 0x80;
}

bool is_telling(std::string_view lower) {
  static const auto kFillerSet = set_of(kFillers);
  const auto is_numeric = [](char c) { return c == '.' || base::is_digit(c); };
  const bool is_number =
      std::ranges::all_of(lower, is_numeric) && std::ranges::count(lower, '.') < 2;
  return lower.size() >= 3 && !is_number && !kFillerSet.contains(lower);
}

}  // namespace

bool names_duration(std::string_view field) {
  return has_part(
      field,
      " duration dur latency elapsed took time rt rtt ttfb wait delay lag backlog ms millis"
      " milliseconds us micros ns nanos s sec secs seconds runtime responsetime ");
}

bool names_status(std::string_view field) { return has_part(field, " status statuscode code "); }

bool names_machine(std::string_view field) {
  return has_part(
      field, " host hostname pod node instance server machine computer worker partition shard ");
}

bool names_request(std::string_view field) {
  std::string name = base::lower_case(field);
  std::erase_if(name, [](char c) { return !base::is_alphanumeric(c); });
  constexpr std::array kEndings = {"traceid", "spanid",        "requestid",
                                   "reqid",   "correlationid", "traceparent"};
  return std::ranges::any_of(kEndings, [&](const char* ending) { return name.ends_with(ending); });
}

bool names_label(std::string_view field) {
  return is_listed(parts_of_name(field).back(),
                   " id pid tid uid port status statuscode code errno version build release"
                   " revision partition shard line asn ");
}

void for_each_word(std::string_view text, const std::function<void(std::string_view)>& take) {
  std::string lower;
  for (std::size_t at = 0, end = 0; at < text.size(); at = ++end) {
    while (end < text.size() && is_in_word(text[end])) ++end;
    if (end - at < 3 || (at > 0 && text[at - 1] == '<')) continue;
    const std::string_view word = base::trim(text.substr(at, end - at), "._-");
    lower.resize(word.size());
    std::ranges::transform(word, lower.begin(), base::to_lower);
    if (is_telling(lower)) take(lower);
    // The parts of `web-1` would tie it to `web-2`.
    if (std::ranges::any_of(word, [](char c) { return base::is_digit(c); })) continue;
    for_each_part(word, [&](std::size_t begin, std::size_t size) {
      const std::string_view part = std::string_view(lower).substr(begin, size);
      if (size < word.size() && is_telling(part)) take(part);
    });
  }
}

void add_words(std::string_view text, WordSet& words) {
  for_each_word(text, [&](std::string_view word) { words.emplace(word); });
}

bool tells_of_change(const WordSet& words) {
  static const auto kStemSet = set_of(kChangeStems);
  for (const std::string_view word : words)
    for (const std::string_view ending : {"", "e", "ed", "ing"})
      if (word.ends_with(ending) && kStemSet.contains(word.substr(0, word.size() - ending.size())))
        return true;
  return false;
}

bool is_stack_frame(std::string_view message) {
  const bool ends_with_place = message.ends_with(')') || message.ends_with(']') ||
                               (!message.empty() && base::is_digit(message.back()));
  return (message.starts_with("at ") && ends_with_place) || message.starts_with("File \"") ||
         message.starts_with("... ") || message.find(" +0x") != std::string_view::npos;
}

std::string_view shortened(std::string_view text) {
  constexpr std::size_t kBytesMax = 300;
  if (text.size() <= kBytesMax) return text;
  std::size_t end = kBytesMax;
  while (end > 0 && base::is_continuation(text[end])) --end;
  return text.substr(0, end);
}

std::string gist_of(std::string_view message, bool is_failure) {
  constexpr std::size_t kShortBytesMax = 100;
  static const auto kStart = Regex::compile(kPreamble, true);
  static const auto kThrown = Regex::compile(R"(^.*\b(\w+(?:Exception|Error)): (.+))", true);
  static const auto kClause = Regex::compile(R"(^(.+): ([A-Za-z']+ [A-Za-z"].*))", true);
  std::array<std::string_view, 3> parts;
  if (kStart && (*kStart)->find(message, std::span(parts).first(1)) && parts[0] != message)
    message.remove_prefix(parts[0].size());
  if (!is_failure || message.size() <= kShortBytesMax || !kThrown || !kClause ||
      !((*kThrown)->find(message, parts) || (*kClause)->find(message, parts)))
    return std::string(shortened(message));
  // A cause in brackets ends with them.
  std::string_view cause = parts[2];
  for (std::size_t at = 0, open = 0; at < cause.size(); ++at) {
    if (cause[at] == '[') ++open;
    if (cause[at] == ']' && open-- == 0) cause = cause.substr(0, at);
  }
  return std::string(shortened(patterns::with_exception(cause, parts[1])));
}

std::optional<double> milliseconds_in(std::string_view message) {
  constexpr std::pair<std::string_view, double> kUnits[] = {
      {"ms", 1},    {"s", 1e3},   {"sec", 1e3}, {"seconds", 1e3},
      {"us", 1e-3}, {"µs", 1e-3}, {"ns", 1e-6}};
  std::optional<double> found;
  const char* end = message.data() + message.size();
  for (std::size_t at = 0; at < message.size(); ++at) {
    if (!base::is_digit(message[at]) || (at > 0 && is_in_word(message[at - 1]))) continue;
    double number = 0;
    const char* after = std::from_chars(&message[at], end, number, std::chars_format::fixed).ptr;
    const std::string_view rest = base::trim_start(std::string_view(after, end));
    for (const auto& [unit, factor] : kUnits)
      if (rest.starts_with(unit) && (rest == unit || !base::is_alphanumeric(rest[unit.size()])))
        found = number * factor;
  }
  return found;
}

}  // namespace lynxdb::query::leads
