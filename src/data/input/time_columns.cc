#include "data/input/time_columns.h"

#include <algorithm>
#include <array>
#include <optional>

#include "data/event/time/timestamp.h"
#include "data/input/row_writer.h"
#include "data/input/time_names.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::input {
namespace {

// In the languages of Europe, longer words before those that they hold.
constexpr std::array<std::string_view, 13> kDateWords = {
    "date", "datum", "dátum", "dato",  "data", "fecha",     "tarih",
    "дата", "Дата",  "päivä", "Päivä", "日付", "ημερομηνία"};
constexpr std::array<std::string_view, 25> kClockWords = {
    "uhrzeit",   "zeit",  "time",  "tijd",    "tid",     "klokkeslæt", "klokkeslett",
    "klockslag", "klok",  "heure", "hora",    "ora",     "godzina",    "czas",
    "čas",       "Čas",   "saat",  "időpont", "Időpont", "idő",        "Idő",
    "время",     "Время", "kello", "時刻"};
// Of columns with a whole time.
constexpr std::array<std::string_view, 1> kOtherTimeWords = {"created"};

// What a time of day is called beside a date that has no such word. Other times beside one may be
// durations: `Response Time`.
constexpr std::array<std::string_view, 8> kOfEvents = {"",      "start", "begin", "beginn",
                                                       "event", "log",   "local", "ofday"};

// In lower case, without what stands between words.
std::string letters_of(std::string_view name) {
  std::string letters;
  for (const char c : name) {
    if (std::string_view(" _-./()").find(c) != std::string_view::npos) continue;
    letters += base::to_lower(c);
  }
  return letters;
}

// A name, taken apart at the first of the words that it has.
struct TimeWord {
  std::string_view word;
  std::string rest;

  bool is_english() const { return word == "date" || word == "time" || word == "created"; }
};

std::optional<TimeWord> find_word(std::string letters, const auto& words) {
  for (const std::string_view word : words) {
    const std::size_t at = letters.find(word);
    if (at != std::string::npos) return TimeWord{word, letters.erase(at, word.size())};
  }
  return std::nullopt;
}

std::optional<TimeWord> find_time_word(const std::string& letters) {
  std::optional<TimeWord> word = find_word(letters, kDateWords);
  if (!word) word = find_word(letters, kClockWords);
  return word ? word : find_word(letters, kOtherTimeWords);
}

bool is_time(std::string_view text) { return event::parse_timestamp(text, {}).has_value(); }

// How well the names of a date and a time of day fit each other, 0 best.
constexpr std::size_t kUnfit = 3;
std::size_t misfit(const std::string& date, const std::string& clock) {
  if (date == clock) return date.empty() ? 0 : 1;
  if (clock.empty()) return 2;
  return date.empty() && std::ranges::find(kOfEvents, clock) != kOfEvents.end() ? 2 : kUnfit;
}

class TimeSearch {
 public:
  TimeSearch(const std::vector<std::string>& names, const std::vector<TableCell>& cells)
      : cells_(cells) {
    constexpr std::size_t kColumnsMax = 200;
    for (std::size_t i = 0; i < std::min({names.size(), cells.size(), kColumnsMax}); ++i) {
      names_.push_back(names[i]);
      letters_.push_back(letters_of(names[i]));
    }
  }

  TimeColumns run() const {
    // `time` may be the time of day beside a date.
    constexpr std::string_view kMayBeClock = "time";
    TimeColumns named;
    for (std::size_t i = 0; i < names_.size(); ++i) {
      if (std::ranges::find(kTimeNames, names_[i]) == kTimeNames.end() || !is_time(cells_[i].text))
        continue;
      named = {.kind = TimeColumns::Kind::kNamed, .date = i};
      if (names_[i] != kMayBeClock) return named;
    }
    const TimeColumns pair = find_pair();
    if (pair.kind != TimeColumns::Kind::kNone) return pair;
    return named.kind != TimeColumns::Kind::kNone ? named : find_column();
  }

 private:
  TimeColumns find_pair() const {
    TimeColumns found;
    std::size_t fit = kUnfit;
    for (std::size_t date = 0; date < letters_.size(); ++date) {
      const auto date_word = find_word(letters_[date], kDateWords);
      if (!date_word || !is_time(cells_[date].text)) continue;
      for (std::size_t clock = 0; clock < letters_.size(); ++clock) {
        const auto clock_word =
            clock == date ? std::nullopt : find_word(letters_[clock], kClockWords);
        if (!clock_word || misfit(date_word->rest, clock_word->rest) >= fit) continue;
        std::string text(day_of(cells_[date].text));
        text += ' ';
        if (!is_time(text.append(cells_[clock].text))) continue;
        fit = misfit(date_word->rest, clock_word->rest);
        found = {.kind = TimeColumns::Kind::kDateAndClock,
                 .date = date,
                 .clock = clock,
                 .have_day_first = !date_word->is_english() || !clock_word->is_english()};
      }
    }
    return found;
  }

  // The first column may be called as it likes, but numbers are none.
  TimeColumns find_column() const {
    for (std::size_t i = 0; i < letters_.size(); ++i) {
      const std::optional<TimeWord> word = find_time_word(letters_[i]);
      if (!word && (i > 0 || is_json_number(cells_[i].text))) continue;
      if (is_time(cells_[i].text))
        return {.kind = TimeColumns::Kind::kColumn,
                .date = i,
                .have_day_first = word && !word->is_english()};
    }
    return {};
  }

  std::vector<std::string_view> names_;
  std::vector<std::string> letters_;
  const std::vector<TableCell>& cells_;
};

}  // namespace

TimeColumns find_time_columns(const std::vector<std::string>& names,
                              const std::vector<TableCell>& cells) {
  return TimeSearch(names, cells).run();
}

std::string take_zone(std::string& name) {
  std::string zone;
  const std::string lower = base::lower_case(name);
  // The space that is left keeps the name from being one that the parser would find by itself.
  if (const std::size_t open = name.find_last_of("(["); open != kNone) {
    zone = name.substr(open + 1, name.find_first_of(")]", open) - open - 1);
    if (base::equal_ignoring_case(zone, "utc")) zone = "UTC";
    if (zone.size() < 2 || !is_time("2026-01-15 13:00:00 " + zone)) return {};
    name.replace(open, kNone, " ");
  } else if (const std::size_t at = std::min(name.find("UTC"), name.find("GMT"));
             at != kNone && is_time("2026-01-15 13:00:00 " + name.substr(at))) {
    zone = name.substr(at);
    name.replace(at, kNone, " ");
  } else if (lower.ends_with("utc") || lower.ends_with("gmt") || lower.starts_with("utc")) {
    zone = "UTC";
    name.replace(lower.starts_with("utc") ? 0 : name.size() - zone.size(), zone.size(), " ");
  }
  return zone;
}

std::string_view day_of(std::string_view text) {
  for (const std::string_view midnight :
       {" 00:00:00.0000000", " 00:00:00.000", " 00:00:00", "T00:00:00", " 00:00", " 0:00:00",
        " 0:00", " 12:00:00 AM"})
    if (text.ends_with(midnight)) return text.substr(0, text.size() - midnight.size());
  return text;
}

bool speaks_of_time(std::string_view name) { return find_time_word(letters_of(name)).has_value(); }

}  // namespace lynxdb::input
