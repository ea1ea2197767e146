#include "data/event/parse/time_names.h"

#include <algorithm>
#include <array>

#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

// As they are spelled.
constexpr std::array<std::string_view, 8> kExact = {
    "_time", "_timestamp", "__REALTIME_TIMESTAMP", "timestamp", "@timestamp", "time",
    "ts",    "datetime"};

// In any letter case, with `_` and `-` or without: `event_time` is eventTime and EventTime.
struct Spelling {
  std::string_view name;
  TimePart part = TimePart::kWhole;
  bool shares_rank = false;  // With the line before.
};
constexpr std::array kSpellings = {
    Spelling{"timestamp"},
    Spelling{"@timestamp"},
    Spelling{"@t"},
    Spelling{"time"},
    Spelling{"ts"},
    Spelling{"datetime"},
    Spelling{"eventtimestamp"},
    Spelling{"eventtime"},
    Spelling{"eventts"},
    Spelling{"eventdatetime"},
    Spelling{"eventdate"},
    Spelling{"timegenerated"},
    Spelling{"timecreated"},
    Spelling{"timecreated.value"},
    Spelling{"activitydatetime"},
    Spelling{"createddatetime"},
    Spelling{"starteddatetime"},
    Spelling{"lasttimestamp"},
    Spelling{"edgestarttimestamp"},
    Spelling{"querytimestamp"},
    Spelling{"startutc"},
    Spelling{"id.time"},
    Spelling{"transaction.time"},
    Spelling{"transaction.timestamp"},
    Spelling{"timeiso8601"},
    Spelling{"timelocal"},
    Spelling{"asctime"},
    Spelling{"logtimestamp"},
    Spelling{"logtime"},
    Spelling{"logdate"},
    Spelling{"loggedat"},
    Spelling{"occurredat"},
    Spelling{"recordedat"},
    Spelling{"t.$date"},
    Spelling{"datetime.date"},
    Spelling{"datetime.timezone", TimePart::kZone, true},
    Spelling{"instant.epochsecond", TimePart::kSeconds},
    Spelling{"instant.nanoofsecond", TimePart::kNanoseconds, true},
    Spelling{"timestamp.seconds", TimePart::kSeconds},
    Spelling{"timestamp.nanos", TimePart::kNanoseconds, true},
    Spelling{"timestampseconds", TimePart::kSeconds},
    Spelling{"timestampnanos", TimePart::kNanoseconds, true},
    Spelling{"timeunixnano"},
    Spelling{"observedtimeunixnano"},
    Spelling{"starttimeunixnano"},
    Spelling{"timemillis"},
    Spelling{"timestampms"},
    Spelling{"timestampinms"},
    Spelling{"tsms"},
    Spelling{"timenano"},
    Spelling{"record.time.timestamp"},
    Spelling{"event.system.timecreated.#attributes.systemtime"},
    Spelling{"requestreceivedtimestamp"},
    Spelling{"receivetimestamp"},
    Spelling{"receivedat"},
    Spelling{"utctime"},
    Spelling{"dt"},
    Spelling{"date", TimePart::kDate},
    // Vague from here on.
    Spelling{"t"},
    Spelling{"published"},
    Spelling{"createdat"},
    Spelling{"createdon"},
    Spelling{"created"},
    Spelling{"creationtime"},
    Spelling{"creationdate"},
    Spelling{"creationtimestamp"},
    Spelling{"datecreated"},
    Spelling{"datecreate"},
    Spelling{"startedat"},
    Spelling{"starttime"},
    Spelling{"starttimestamp"},
    Spelling{"begintime"},
    Spelling{"when"},
    Spelling{"epoch"},
    Spelling{"unixtime"},
    Spelling{"unixtimestamp"},
    Spelling{"requesttime"},
    Spelling{"requesttimeepoch"},
    Spelling{"reqtimesec"},
    Spelling{"msec"},
};

constexpr std::uint8_t kFirstExact = kChosenTimeRanks + 1;
constexpr std::uint8_t kFirstSpelling = kFirstExact + kExact.size();
static_assert(kFirstSpelling + kSpellings.size() < kFirstExportedTimeRank);

constexpr std::size_t kSpellingBytesMax = 48;

// Lower case, without `_` and `-`; empty when the name is too long to be a known one.
std::string_view normalized(std::string_view name, std::array<char, kSpellingBytesMax>& buffer) {
  std::size_t size = 0;
  for (const char c : name) {
    if (c == '_' || c == '-') continue;
    if (size == buffer.size()) return {};
    buffer[size++] = base::to_lower(c);
  }
  return {buffer.data(), size};
}

// `ts` of `ts.$date` and `ts.$date.$numberLong`, as MongoDB writes a date in JSON.
std::string_view without_type(std::string_view spelling) {
  for (const std::string_view type : {".$numberlong", ".$date"})
    if (spelling.ends_with(type)) spelling.remove_suffix(type.size());
  return spelling;
}

struct RankedSpelling {
  std::string_view name;
  TimeName time;
};

// Every request looks up some 50 names for each of its parsers.
constexpr auto kSortedSpellings = [] {
  std::array<RankedSpelling, kSpellings.size()> sorted{};
  std::uint8_t rank = kFirstSpelling - 1;
  for (std::size_t i = 0; i < sorted.size(); ++i) {
    if (!kSpellings[i].shares_rank) ++rank;
    sorted[i] = {kSpellings[i].name, {.rank = rank, .part = kSpellings[i].part}};
  }
  std::ranges::sort(sorted, {}, &RankedSpelling::name);
  return sorted;
}();

std::span<const RankedSpelling> spellings_that_begin(std::string_view text) {
  const auto first = std::ranges::lower_bound(kSortedSpellings, text, {}, &RankedSpelling::name);
  return {first, std::find_if_not(first, kSortedSpellings.end(), [&](const RankedSpelling& known) {
            return known.name.starts_with(text);
          })};
}

// Of rank 0 when it is none.
constexpr TimeName find_spelling(std::string_view spelling) {
  const auto known =
      std::ranges::lower_bound(kSortedSpellings, spelling, {}, &RankedSpelling::name);
  return known != kSortedSpellings.end() && known->name == spelling ? known->time : TimeName();
}

}  // namespace

bool is_less_known(TimeName name) {
  constexpr auto kJournal = static_cast<std::uint8_t>(
      kFirstExact +
      (std::find(kExact.begin(), kExact.end(), "__REALTIME_TIMESTAMP") - kExact.begin()));
  return name.rank >= kFirstSpelling || name.rank == kJournal;
}

bool is_vague(TimeName name) {
  constexpr std::uint8_t kFirst = find_spelling("t").rank;
  return name.rank >= kFirst;
}

bool is_guess(TimeName name) {
  if (name.rank < kFirstExportedTimeRank) return is_vague(name);
  const int stem = name.rank - kFirstExportedTimeRank + kChosenTimeRanks;
  return is_vague({.rank = static_cast<std::uint8_t>(stem)});
}

bool may_be_time_of_day(TimeName name) {
  constexpr auto kExactTime = static_cast<std::uint8_t>(
      kFirstExact + (std::find(kExact.begin(), kExact.end(), "time") - kExact.begin()));
  constexpr std::uint8_t kSpelledOtherwise = find_spelling("time").rank;
  return name.rank == kExactTime || name.rank == kSpelledOtherwise;
}

TimeName time_name(std::string_view name, std::span<const std::string> chosen) {
  chosen = chosen.first(std::min<std::size_t>(chosen.size(), kChosenTimeRanks));
  const auto own = std::find(chosen.begin(), chosen.end(), name);
  if (own != chosen.end()) return {.rank = static_cast<std::uint8_t>(own - chosen.begin() + 1)};
  const auto exact = std::find(kExact.begin(), kExact.end(), name);
  if (exact != kExact.end())
    return {.rank = static_cast<std::uint8_t>(kFirstExact + (exact - kExact.begin()))};
  std::array<char, kSpellingBytesMax> buffer{};
  const std::string_view spelling = normalized(name, buffer);
  const TimeName known = find_spelling(spelling);
  const std::string_view untyped = without_type(spelling);
  return known.rank != 0 || untyped.size() == spelling.size() ? known : find_spelling(untyped);
}

bool may_hold_time(std::string_view name, std::span<const std::string> chosen) {
  std::array<char, kSpellingBytesMax> buffer{};
  const std::string_view spelling = normalized(name, buffer);
  const std::string_view untyped = without_type(spelling);
  return std::any_of(chosen.begin(), chosen.end(),
                     [&](const std::string& own) { return base::lies_below(own, name); }) ||
         (!spelling.empty() &&
          std::ranges::any_of(spellings_that_begin(untyped), [&](const RankedSpelling& s) {
            return s.name == untyped || base::lies_below(s.name, spelling);
          }));
}

}  // namespace lynxdb::event
