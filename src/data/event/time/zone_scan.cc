#include "data/event/time/zone_scan.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "data/event/time/time_scan.h"
#include "data/event/time/zone_long_names.h"

namespace lynxdb::event {
namespace {

constexpr std::size_t kAbbreviationBytesMax = 5;

constexpr std::uint64_t packed(std::string_view word) {
  std::uint64_t code = 0;
  for (const char c : word) code = code << 8U | static_cast<unsigned char>(c);
  return code;
}

// Minutes east of UTC. Of abbreviations with several meanings it is the one that
// docs/guide/ingest.md names.
constexpr auto kMinutesByAbbreviation = [] {
  auto table = std::to_array<std::pair<std::uint64_t, std::int32_t>>({
      {packed("UTC"), 0},     {packed("GMT"), 0},    {packed("WET"), 0},     {packed("CET"), 60},
      {packed("MET"), 60},    {packed("MEZ"), 60},   {packed("BST"), 60},    {packed("WAT"), 60},
      {packed("WEST"), 60},   {packed("CEST"), 120}, {packed("MEST"), 120},  {packed("MESZ"), 120},
      {packed("EET"), 120},   {packed("CAT"), 120},  {packed("SAST"), 120},  {packed("EEST"), 180},
      {packed("MSK"), 180},   {packed("EAT"), 180},  {packed("IDT"), 180},   {packed("TRT"), 180},
      {packed("IRST"), 210},  {packed("GST"), 240},  {packed("AZT"), 240},   {packed("SAMT"), 240},
      {packed("MUT"), 240},   {packed("AFT"), 270},  {packed("IRDT"), 270},  {packed("PKT"), 300},
      {packed("UZT"), 300},   {packed("TJT"), 300},  {packed("TMT"), 300},   {packed("MVT"), 300},
      {packed("YEKT"), 300},  {packed("IST"), 330},  {packed("SLST"), 330},  {packed("NPT"), 345},
      {packed("KGT"), 360},   {packed("BTT"), 360},  {packed("OMST"), 360},  {packed("MMT"), 390},
      {packed("WIB"), 420},   {packed("ICT"), 420},  {packed("KRAT"), 420},  {packed("NOVT"), 420},
      {packed("HKT"), 480},   {packed("SGT"), 480},  {packed("AWST"), 480},  {packed("MYT"), 480},
      {packed("PHT"), 480},   {packed("WITA"), 480}, {packed("BNT"), 480},   {packed("ULAT"), 480},
      {packed("IRKT"), 480},  {packed("JST"), 540},  {packed("KST"), 540},   {packed("WIT"), 540},
      {packed("YAKT"), 540},  {packed("TLT"), 540},  {packed("ACST"), 570},  {packed("AEST"), 600},
      {packed("PGT"), 600},   {packed("VLAT"), 600}, {packed("ACDT"), 630},  {packed("AEDT"), 660},
      {packed("NCT"), 660},   {packed("SBT"), 660},  {packed("VUT"), 660},   {packed("MAGT"), 660},
      {packed("NZST"), 720},  {packed("FJT"), 720},  {packed("PETT"), 720},  {packed("NZDT"), 780},
      {packed("CVT"), -60},   {packed("AZOT"), -60}, {packed("BRST"), -120}, {packed("FNT"), -120},
      {packed("NDT"), -150},  {packed("ADT"), -180}, {packed("BRT"), -180},  {packed("ART"), -180},
      {packed("UYT"), -180},  {packed("PYT"), -180}, {packed("CLST"), -180}, {packed("SRT"), -180},
      {packed("GFT"), -180},  {packed("NST"), -210}, {packed("AST"), -240},  {packed("EDT"), -240},
      {packed("CLT"), -240},  {packed("GYT"), -240}, {packed("BOT"), -240},  {packed("VET"), -240},
      {packed("AMT"), -240},  {packed("EST"), -300}, {packed("CDT"), -300},  {packed("COT"), -300},
      {packed("ECT"), -300},  {packed("PET"), -300}, {packed("CST"), -360},  {packed("MDT"), -360},
      {packed("MST"), -420},  {packed("PDT"), -420}, {packed("PST"), -480},  {packed("AKDT"), -480},
      {packed("AKST"), -540}, {packed("HDT"), -540}, {packed("HST"), -600},  {packed("SST"), -660},
  });
  std::ranges::sort(table);
  return table;
}();

std::optional<std::int32_t> minutes_of_abbreviation(std::string_view word) {
  const std::uint64_t code = packed(word);
  const auto* const found = std::ranges::lower_bound(kMinutesByAbbreviation, code, {},
                                                     [](auto row) { return row.first; });
  if (found == kMinutesByAbbreviation.end() || found->first != code) return std::nullopt;
  return found->second;
}

// These begin messages, too.
bool is_also_a_word(std::string_view word) {
  constexpr std::array<std::string_view, 7> kWords = {"GST", "AFT", "BOT", "VET",
                                                      "AMT", "PET", "SST"};
  return std::ranges::find(kWords, word) != kWords.end();
}

// Levels and other words in capitals have other last letters.
bool may_end_abbreviation(char c) {
  return c == 'T' || c == 'C' || c == 'Z' || c == 'K' || c == 'B' || c == 'A';
}

// GMT+0100, UTC-3, GMT+5:30: how far the clock is ahead of GMT.
const char* scan_offset_of_utc(const char* p, const char* end, TimeZone& zone) {
  std::int32_t offset_s = 0;
  if (const char* after = scan_zone_offset(p, end, offset_s)) {
    zone = TimeZone::of_offset(offset_s);
    return after;
  }
  if (end - p < 2 || !is_digit(p[1])) return nullptr;
  const char* after = p + 2;
  std::int32_t minutes = (p[1] - '0') * 60;
  if (end - after >= 3 && *after == ':' && two_digits(after + 1) >= 0) {
    minutes += two_digits(after + 1);
    after += 3;
  }
  if (!ends_word(after, end)) return nullptr;
  zone = TimeZone::of_offset((*p == '-' ? -minutes : minutes) * 60);
  return after;
}

// Mostly a level or a message follows a time: its first letters rule it out.
bool may_be_long_name(const char* p, const char* end) {
  const char* after = p;
  while (after != end && *after >= 'A' && *after <= 'Z') ++after;
  if (after == p || after - p > 3 || end - after < 10) return false;
  return *after == ' ' ? after[1] >= 'A' && after[1] <= 'Z' : is_alpha(*after) || *after == '.';
}

// In capitals, for other words follow times, too. UTC and GMT in any case.
const char* scan_named_zone(const char* p, const char* end, TimeZone& zone) {
  if (may_be_long_name(p, end)) {
    if (const char* after = scan_long_zone(p, end, zone)) return after;
  }
  if (const char* after = scan_zone_name(p, end)) {
    const bool has_offset = after - p == 3 && after != end && (*after == '+' || *after == '-');
    if (const char* all = has_offset ? scan_offset_of_utc(after, end, zone) : nullptr) return all;
    if (!ends_item(after, end)) return nullptr;
    zone = TimeZone();
    return after;
  }
  const char* after = p;
  while (after != end && *after >= 'A' && *after <= 'Z') ++after;
  const auto size = static_cast<std::size_t>(after - p);
  if (size == 1 && after != end && is_alpha(*after)) {
    const std::string_view name = zone_name_at({p, static_cast<std::size_t>(end - p)}, zone);
    return name.empty() ? nullptr : p + name.size();
  }
  if (size < 3 || size > kAbbreviationBytesMax || !may_end_abbreviation(after[-1]) ||
      !ends_item(after, end))
    return nullptr;
  if (const auto offset_s = zone.offset_of_abbreviation({p, size})) {
    zone = TimeZone::of_offset(*offset_s);
    return after;
  }
  const std::optional<std::int32_t> minutes = minutes_of_abbreviation({p, size});
  if (!minutes) return nullptr;
  if (is_also_a_word({p, size}) && after != end && !is_behind_zone(after, end)) return nullptr;
  zone = TimeZone::of_offset(*minutes * 60);
  return after;
}

// After a space a short offset may be a number: "10:30:00 -15 C". Zones are written as -03 and, at
// the end or before a bracket, also as +10.
bool is_short_zone(const char* p, const char* after, const char* end) {
  if (after - p != 3) return false;
  if (p[1] == '0') return true;
  const bool is_last = after == end || *after == ']' || *after == ')' ||
                       (*after == ' ' && end - after >= 2 && after[1] == '[');
  return is_last && p[1] == '1' && p[2] <= '4';
}

}  // namespace

const char* scan_optional_zone(const char* p, const char* end, TimeZone& zone) {
  std::int32_t offset_s = 0;
  if (const char* after = scan_zone_offset(p, end, offset_s)) {
    zone = TimeZone::of_offset(offset_s);
    return after;
  }
  if (end - p < 2 || *p != ' ') return p;
  const char* word = p + 1;
  if (is_alpha(*word)) {
    const char* after = scan_named_zone(word, end, zone);
    return after == nullptr ? p : after;
  }
  if (*word == '(') {
    TimeZone named = zone;
    const char* after = scan_named_zone(word + 1, end, named);
    if (after == nullptr || after == end || *after != ')') return p;
    zone = named;
    return after + 1;
  }
  const char* after = scan_zone_offset(word, end, offset_s);
  if (after == nullptr || (after - word < 5 && !is_short_zone(word, after, end))) return p;
  zone = TimeZone::of_offset(offset_s);
  return after;
}

void read_zone(std::string_view text, TimeZone& zone) {
  if (text.empty()) return;
  const char* const end = text.data() + text.size();
  if (is_alpha(text.front())) {
    (void)scan_named_zone(text.data(), end, zone);
  } else {
    (void)scan_optional_zone(text.data(), end, zone);
  }
}

std::optional<LeadingZone> leading_zone(std::string_view before, std::string_view time,
                                        TimeZone default_zone) {
  constexpr std::size_t kBytesMax = 6;  // +05:30
  // Before a time these are more likely the name of a host or a program.
  constexpr std::array<std::string_view, 9> kNames = {"ART", "CAT", "COT",  "EAT", "MET",
                                                      "MUT", "WET", "WEST", "WIT"};
  if (!may_end_abbreviation(before.back()) && !is_digit(before.back())) return std::nullopt;
  std::size_t begin = before.size();
  while (begin > 0 && before[begin - 1] != '[' && before[begin - 1] != '(') {
    if (before.size() - --begin > kBytesMax || before[begin] == ' ') return std::nullopt;
  }
  const std::string_view word = before.substr(begin);
  const bool is_like_monit = begin > 0 && is_alpha(time.front());
  if (!is_like_monit && (!is_alpha(word.front()) || is_also_a_word(word) ||
                         std::ranges::find(kNames, word) != kNames.end()))
    return std::nullopt;
  // As it would stand after a time.
  const std::string trailing = " " + std::string(word) + "]";
  const char* const p = trailing.data();
  const char* const end = p + trailing.size();
  if (scan_optional_zone(p, end, default_zone) == end - 1) return LeadingZone{begin, default_zone};
  if (is_like_monit && skip_unknown_zone(p, end) != p) return LeadingZone{begin, std::nullopt};
  return std::nullopt;
}

const char* skip_unknown_zone(const char* p, const char* end) {
  constexpr std::array<std::string_view, 16> kNoZones = {
      "GET",  "PUT",  "SET",  "OUT",  "NET",  "NOT",  "POST", "CRIT",
      "INIT", "EXIT", "TEST", "HOST", "PORT", "BOOT", "ROOT", "REST"};
  if (p == end || *p != ' ') return p;
  const char* after = p + 1;
  while (after != end && *after >= 'A' && *after <= 'Z') ++after;
  if (after[-1] != 'T' || !ends_item(after, end)) return p;
  const std::string_view word(p + 1, after);
  const bool fits = word.size() == 3 || word.size() == 4 ||
                    (word.size() == 5 && (word.ends_with("ST") || word.ends_with("DT")));
  return fits && std::ranges::find(kNoZones, word) == kNoZones.end() ? after : p;
}

bool is_behind_zone(const char* p, const char* end) {
  constexpr std::array<std::string_view, 6> kCommonLevels = {"INFO",  "WARN",  "ERROR",
                                                             "DEBUG", "FATAL", "LOG:"};
  std::string_view rest(p, end);
  if (rest.starts_with(']') || rest.starts_with(')')) return true;
  if (!rest.starts_with(' ')) return false;
  rest.remove_prefix(1);
  const bool has_bracket = rest.starts_with('[');
  if (has_bracket) rest.remove_prefix(1);
  const std::size_t digits = std::min(rest.find_first_not_of("0123456789"), rest.size());
  if (has_bracket && digits > 0) return true;
  if (digits == 4 && (rest.starts_with("19") || rest.starts_with("20"))) return true;
  return std::ranges::any_of(kCommonLevels, [rest](auto level) { return rest.starts_with(level); });
}

bool is_zone_comment(const char* p, const char* end) {
  if (p == end) return true;
  TimeZone ignored;
  if (*p == '[') {
    const std::string_view name =
        zone_name_at({p + 1, static_cast<std::size_t>(end - p - 1)}, ignored);
    return !name.empty() && p + 1 + name.size() + 1 == end && end[-1] == ']';
  }
  if (*p == ' ' && end - p > 3 && p[1] == '(') return end[-1] == ')';
  const char* after = scan_optional_zone(p, end, ignored);
  return after == end ||
         std::string_view(after, static_cast<std::size_t>(end - after)).starts_with(" m=");
}

}  // namespace lynxdb::event
