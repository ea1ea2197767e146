#include "query/expression/nodes/level.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

namespace {

// In the order of spl2::kLevelNames.
enum class Level : std::uint8_t { kTrace, kDebug, kInfo, kWarn, kError, kFatal, kNone };

// What the numbers of a field mean.
enum class Numbers : std::uint8_t {
  kNone,
  kPino,           // 10 trace to 60 fatal, as bunyan; Monolog's 100 debug to 600 emergency.
  kPython,         // 10 debug to 50 critical.
  kSyslog,         // 0 emergency to 7 debug.
  kWindows,        // 1 critical to 5 verbose; 0 is logged always, as audits are.
  kOpenTelemetry,  // 1 to 24, four for each level.
  kInsights,       // 0 verbose to 4 critical, in Azure.
  kGoogle,         // 100 debug to 800 emergency.
  // Security findings: low is info, medium warn, high error and critical fatal.
  kUpTo10,
  kUpTo100,
  kOcsf,
  kWazuh,
};

struct LevelSource {
  std::string_view field;
  Numbers numbers = Numbers::kNone;
  // Means a level only in events that have this field, too.
  std::string_view beside{};
};

// In this order, for each event the first that says a level.
constexpr std::array kSources = {
    LevelSource{"level", Numbers::kPino},
    // Severities that rise come before syslog's, which falls.
    LevelSource{"severity", Numbers::kUpTo10, "service.serviceName"},  // GuardDuty
    LevelSource{"Severity", Numbers::kUpTo10, "Service.ServiceName"},
    LevelSource{"severity", Numbers::kUpTo10, "device_vendor"},  // CEF
    LevelSource{"severity", Numbers::kUpTo10, "credibility"},    // QRadar
    LevelSource{"severity_id", Numbers::kOcsf, "class_uid"},
    LevelSource{"SeverityName", Numbers::kUpTo10},  // CrowdStrike
    LevelSource{"severity", Numbers::kSyslog},
    LevelSource{"levelname"},
    LevelSource{"log.level", Numbers::kPino},
    LevelSource{"lvl", Numbers::kPino},
    LevelSource{"loglevel", Numbers::kPino},
    LevelSource{"log_level", Numbers::kPino},
    LevelSource{"@l"},
    LevelSource{"severity_text"},
    LevelSource{"levelno", Numbers::kPython},
    LevelSource{"PRIORITY", Numbers::kSyslog},
    LevelSource{"severity_number", Numbers::kOpenTelemetry},
    LevelSource{"level_name"},
    LevelSource{"Level", Numbers::kWindows},
    LevelSource{"LevelDisplayName"},
    LevelSource{"LogLevel"},
    LevelSource{"logLevel", Numbers::kPino},
    LevelSource{"Severity", Numbers::kSyslog},
    LevelSource{"severityText"},
    LevelSource{"SeverityText"},
    LevelSource{"severityNumber", Numbers::kOpenTelemetry},
    LevelSource{"SeverityNumber", Numbers::kOpenTelemetry},
    LevelSource{"LEVEL", Numbers::kPino},
    LevelSource{"SEVERITY", Numbers::kSyslog},
    LevelSource{"LOGLEVEL", Numbers::kPino},
    LevelSource{"LOG_LEVEL", Numbers::kPino},
    LevelSource{"Loglevel", Numbers::kPino},
    LevelSource{"Log_Level", Numbers::kPino},
    LevelSource{"Log Level", Numbers::kPino},
    LevelSource{"LEVELNAME"},
    LevelSource{"LevelName"},
    LevelSource{"levelName"},
    LevelSource{"LVL", Numbers::kPino},
    LevelSource{"Lvl", Numbers::kPino},
    LevelSource{"EntryType"},                                 // Windows PowerShell
    LevelSource{"error_severity"},                            // PostgreSQL
    LevelSource{"record.level.name"},                         // Loguru
    LevelSource{"@level"},                                    // hclog
    LevelSource{"L", Numbers::kNone, "M"},                    // zap
    LevelSource{"level", Numbers::kSyslog, "short_message"},  // GELF
    LevelSource{"label", Numbers::kNone, "err_code"},         // MySQL
    LevelSource{"s", Numbers::kNone, "t.$date"},              // MongoDB
    LevelSource{"Event.System.Level", Numbers::kWindows},
    LevelSource{"System.Level", Numbers::kWindows},
    LevelSource{"EventLevelName"},  // Azure
    LevelSource{"SeverityLevel", Numbers::kInsights},
    LevelSource{"severityLevel", Numbers::kInsights},
    LevelSource{"AlertSeverity", Numbers::kUpTo10},
    LevelSource{"LogSeverity", Numbers::kUpTo10},
    LevelSource{"severity", Numbers::kGoogle, "logName"},
    LevelSource{"jsonPayload.level", Numbers::kPino},
    LevelSource{"labels.level"},  // Loki
    LevelSource{"labels.detected_level"},
    LevelSource{"level", Numbers::kSyslog, "gl2_source_input"},  // Graylog
    LevelSource{"message.level", Numbers::kSyslog},
    LevelSource{"Severity.Label", Numbers::kUpTo100},  // Security Hub
    LevelSource{"Severity.Normalized", Numbers::kUpTo100},
    LevelSource{"severity.description", Numbers::kUpTo10},  // Macie
    LevelSource{"detail.severity", Numbers::kUpTo10},       // EventBridge
    LevelSource{"finding.severity", Numbers::kUpTo10},      // Security Command Center
    LevelSource{"rule.level", Numbers::kWazuh},
};

// Serilog leaves `@l` out of what is information.
constexpr std::string_view kSerilogLevel = "@l";
constexpr std::string_view kSerilogTime = "@t";

// Of a number from `first` on, `step` for each level.
Level level_of_step(double number, double first, double step, Level lowest) {
  const double place = std::floor((number - first) / step) + static_cast<double>(lowest);
  return static_cast<Level>(std::clamp(place, 0.0, 5.0));
}

Level level_of_number(double number, Numbers numbers) {
  const auto within = [number](double low, double high) { return number >= low && number <= high; };
  constexpr std::array kSyslog = {Level::kFatal, Level::kFatal, Level::kFatal, Level::kError,
                                  Level::kWarn,  Level::kInfo,  Level::kInfo,  Level::kDebug};
  const auto rising = [&](double warn, double error, double fatal, double most) {
    if (!within(0, most)) return Level::kNone;
    if (number >= error) return number >= fatal ? Level::kFatal : Level::kError;
    return number >= warn ? Level::kWarn : Level::kInfo;
  };
  switch (numbers) {
    case Numbers::kInsights:
      return number == 0 ? Level::kTrace : rising(2, 3, 4, 4);
    case Numbers::kGoogle:
      return within(100, 199) ? Level::kDebug : rising(400, 500, 600, 800);
    case Numbers::kUpTo10:
      return rising(4, 7, 9, 10);
    case Numbers::kUpTo100:
      return rising(40, 70, 90, 100);
    case Numbers::kOcsf:
      return number == 0 ? Level::kNone : rising(3, 4, 5, 6);
    case Numbers::kWazuh:
      return rising(7, 12, 15, 16);
    case Numbers::kPino:
      if (within(10, 69)) return level_of_step(number, 10, 10, Level::kTrace);
      return within(100, 600) ? level_of_step(number, 100, 100, Level::kDebug) : Level::kNone;
    case Numbers::kPython:
      return within(1, 59) ? level_of_step(number, 10, 10, Level::kDebug) : Level::kNone;
    case Numbers::kSyslog:
      return within(0, 7) ? kSyslog[static_cast<std::size_t>(number)] : Level::kNone;
    case Numbers::kWindows:
      if (number == 0) return Level::kInfo;
      return within(1, 5) ? static_cast<Level>(6 - static_cast<int>(number)) : Level::kNone;
    case Numbers::kOpenTelemetry:
      return within(1, 24) ? level_of_step(number, 1, 4, Level::kTrace) : Level::kNone;
    default:
      return Level::kNone;
  }
}

// Some keep what surrounds the word in a line: `[error]`, `WARN:`.
std::string_view without_frame(std::string_view text) {
  while (!text.empty() && !base::is_alphanumeric(text.front())) text.remove_prefix(1);
  while (!text.empty() && !base::is_alphanumeric(text.back())) text.remove_suffix(1);
  return text;
}

// Go's slog tells levels between its four by their distance: `INFO+2`, and below all `DEBUG-4`.
Level level_with_distance(std::string_view text) {
  const std::size_t sign = text.find_last_not_of("0123456789");
  if (sign == std::string_view::npos || sign + 1 == text.size()) return Level::kNone;
  if (text.substr(0, sign + 1) == "DEBUG-") return Level::kTrace;
  const auto place = text[sign] == '+' ? spl2::level_place(text.substr(0, sign)) : std::nullopt;
  return place ? static_cast<Level>(*place) : Level::kNone;
}

Level level_of_text(std::string_view text, Numbers numbers) {
  constexpr std::size_t kTextBytesMax = 32;
  if (text.empty() || text.size() > kTextBytesMax) return Level::kNone;
  if (const std::optional<ValueView> number = event::parse_number(text))
    return number->is_null() ? Level::kNone : level_of_number(number_as_double(*number), numbers);
  const std::optional<std::size_t> place = spl2::level_place(without_frame(text));
  if (place) return static_cast<Level>(*place);
  if (numbers == Numbers::kSyslog || numbers >= Numbers::kUpTo10) {
    if (base::equal_ignoring_case(text, "low")) return Level::kInfo;
    if (base::equal_ignoring_case(text, "medium")) return Level::kWarn;
    if (base::equal_ignoring_case(text, "high")) return Level::kError;
  }
  return level_with_distance(text);
}

Level level_of(ValueView value, Numbers numbers) {
  switch (value.type()) {
    case Type::kInt:
    case Type::kFloat:
      return level_of_number(number_as_double(value), numbers);
    case Type::kString:
      return level_of_text(value.as_string(), numbers);
    case Type::kList:
      return value.list_size() == 1 ? level_of(value.list_at(0), numbers) : Level::kNone;
    default:
      return Level::kNone;
  }
}

// The levels of a batch while one field after the other is asked.
class Levels {
 public:
  explicit Levels(std::size_t rows) : levels_(rows, Level::kNone), missing_(rows) {}

  bool complete() const { return missing_ == 0; }

  void add(const Column& column, Numbers numbers, const Column* beside) {
    std::vector<Level> of_entries;
    // After a selective filter the dictionary may be larger than the rows that use it.
    if (column.kind() == event::Kind::kDictionary && column.dictionary()->size() <= column.size())
      for (const std::string_view entry : column.dictionary()->string_values())
        of_entries.push_back(level_of_text(entry, numbers));
    for (std::size_t row = 0; row < levels_.size(); ++row) {
      if (levels_[row] != Level::kNone || column.is_null(row)) continue;
      if (beside != nullptr && beside->is_null(row)) continue;
      set(row, of_entries.empty() ? level_of(column.view(row), numbers)
                                  : of_entries[column.codes()[row]]);
    }
  }

  void add_serilog(const Column& times, const Column* levels) {
    for (std::size_t row = 0; row < levels_.size(); ++row)
      if (levels_[row] == Level::kNone && !times.is_null(row) &&
          (levels == nullptr || levels->is_null(row)))
        set(row, Level::kInfo);
  }

  ColumnPtr column() const {
    if (missing_ == levels_.size()) return Column::nulls(levels_.size());
    static const ColumnPtr kNames =
        Column::strings({spl2::kLevelNames.begin(), spl2::kLevelNames.end()}, {});
    std::vector<std::uint32_t> codes(levels_.size());
    event::NullBitmap nulls;
    for (std::size_t row = 0; row < levels_.size(); ++row) {
      if (levels_[row] == Level::kNone)
        nulls.set(row);
      else
        codes[row] = static_cast<std::uint32_t>(levels_[row]);
    }
    return Column::dictionary(std::move(codes), kNames, std::move(nulls));
  }

 private:
  void set(std::size_t row, Level level) {
    levels_[row] = level;
    if (level != Level::kNone) --missing_;
  }

  std::vector<Level> levels_;
  std::size_t missing_;
};

}  // namespace

ColumnPtr derive_level(const EventBatch& batch) {
  Levels levels(batch.rows());
  for (const LevelSource& source : kSources) {
    if (levels.complete()) break;
    const Column* column = batch.column(source.field);
    const Column* beside = source.beside.empty() ? nullptr : batch.column(source.beside);
    if (column == nullptr || (beside == nullptr && !source.beside.empty())) continue;
    levels.add(*column, source.numbers, beside);
  }
  if (const Column* times = batch.column(kSerilogTime); times != nullptr && !levels.complete())
    levels.add_serilog(*times, batch.column(kSerilogLevel));
  return levels.column();
}

const std::vector<std::string>& level_fields() {
  static const std::vector<std::string> kFields = [] {
    std::set<std::string_view> fields{kSerilogTime};
    for (const LevelSource& source : kSources) fields.insert({source.field, source.beside});
    fields.erase("");
    return std::vector<std::string>(fields.begin(), fields.end());
  }();
  return kFields;
}

}  // namespace lynxdb::query
