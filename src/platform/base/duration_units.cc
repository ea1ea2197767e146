#include "platform/base/duration_units.h"

namespace lynxdb::base {

// Stored definitions keep their text, and every node reads it. So a name that a syntax did not have
// in an earlier release needs a feature level.
const DurationUnit* duration_unit(std::string_view name, DurationSyntax syntax) {
  constexpr auto kBit = [](DurationSyntax one) { return 1U << static_cast<unsigned>(one); };
  constexpr unsigned kPlain = kBit(DurationSyntax::kPlain);
  constexpr unsigned kPeriod = kBit(DurationSyntax::kPeriod);
  constexpr unsigned kWritten = kBit(DurationSyntax::kWrittenSpan);
  constexpr unsigned kSpans = kBit(DurationSyntax::kSpan) | kWritten;
  constexpr unsigned kPrometheus = kBit(DurationSyntax::kPrometheus);
  constexpr unsigned kLogql = kBit(DurationSyntax::kGo) | kPrometheus;
  constexpr unsigned kElastic = kBit(DurationSyntax::kElastic);

  constexpr std::int64_t kSecond = 1'000'000'000;
  constexpr std::int64_t kMinute = 60 * kSecond;
  constexpr std::int64_t kHour = 60 * kMinute;
  constexpr std::int64_t kDay = 24 * kHour;

  struct Row {
    std::string_view names[4];
    DurationUnit unit;
    unsigned syntaxes;
  };
  // Go's come first, because LogQL looks them up for every event.
  static constexpr Row kRows[] = {
      {{"ms"}, {1'000'000, 0}, kPlain | kLogql | kElastic},
      {{"s"}, {kSecond, 0}, kPlain | kLogql | kElastic},
      {{"\u00b5s", "\u03bcs"}, {1'000, 0}, kLogql},
      {{"us"}, {1'000, 0}, kPlain | kLogql},
      {{"m"}, {kMinute, 0}, kPlain | kLogql | kElastic},
      {{"h"}, {kHour, 0}, kPlain | kLogql | kElastic},
      {{"ns"}, {1, 0}, kPlain | kLogql},
      {{"d"}, {kDay, 0}, kPlain | kPrometheus | kElastic},
      {{"w"}, {7 * kDay, 0}, kPlain | kPrometheus | kElastic},
      {{"sec", "secs", "second", "seconds"}, {kSecond, 0}, kPlain},
      {{"min", "mins", "minute", "minutes"}, {kMinute, 0}, kPlain},
      {{"hr", "hrs", "hour", "hours"}, {kHour, 0}, kPlain},
      {{"H"}, {kHour, 0}, kElastic},
      {{"day", "days"}, {kDay, 0}, kPlain},
      {{"week", "weeks"}, {7 * kDay, 0}, kPlain},
      {{"mon", "month", "months"}, {0, 1}, kPeriod | kSpans},
      {{"mo"}, {0, 1}, kPeriod},
      {{"M"}, {0, 1}, kElastic},
      {{"q", "qtr", "quarter"}, {0, 3}, kWritten},
      {{"y"}, {365 * kDay, 0}, kPrometheus},
      {{"y"}, {0, 12}, kPeriod | kWritten | kElastic},
      {{"yr", "year"}, {0, 12}, kPeriod | kWritten},
      {{"yrs", "years"}, {0, 12}, kPeriod},
  };
  if (name.empty()) return nullptr;
  for (const Row& row : kRows) {
    if ((row.syntaxes & kBit(syntax)) == 0) continue;
    for (const std::string_view known : row.names) {
      if (known.empty()) break;
      if (known.front() == name.front() && known == name) return &row.unit;
    }
  }
  return nullptr;
}

}  // namespace lynxdb::base
