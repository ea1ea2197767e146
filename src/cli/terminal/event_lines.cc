#include "cli/terminal/event_lines.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <utility>

#include "cli/terminal/line_prefix.h"
#include "cli/terminal/styled_line.h"
#include "data/event/common_fields.h"
#include "data/event/time/time_expression.h"
#include "data/event/time/time_format.h"
#include "data/event/time/timestamp.h"
#include "platform/base/case_fold.h"
#include "platform/base/text.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/expressions/level_scale.h"

namespace lynxdb::cli {
namespace {

constexpr std::size_t kLevelColumns = 5;
constexpr std::size_t kServiceColumnsMax = 24;  // A longer name shifts only its own line.
constexpr auto kStorageFields =
    std::to_array<std::string_view>({"_id", "_index", "_source", "_sourcetype"});
constexpr auto kLevelNames = std::to_array<std::string_view>(
    {"level", "lvl", "severity", "severity_text", "severity_number"});
constexpr auto kTimeNames =
    std::to_array<std::string_view>({"time", "timestamp", "@timestamp", "ts"});

// The columns that a line starts with.
struct EventHead {
  std::string time, seconds, level, service, message, whole_message;
  event::TimestampDefaults when;  // The event's time, and the zone of times that name none.
  bool is_error = false;
  bool is_only_fields = false;  // JSON without a message.
};

std::string text_at(const event::ColumnPtr& column, std::size_t row) {
  return column->is_null(row) ? "" : event::text(column->value(row));
}

std::string field_pair(const std::string& name, const std::string& value) {
  std::string pair = name + "=";
  if (!value.empty() && value.find_first_of(" \t\n\"") == std::string::npos) return pair + value;
  event::append_json_string(value, pair);
  return pair;
}

bool has_word(const std::string& text, const std::string& word) {
  for (std::size_t at = 0; (at = text.find(word, at)) != std::string::npos; ++at) {
    const std::size_t end = at + word.size();
    if ((at == 0 || text[at - 1] == ' ') && (end == text.size() || text[end] == ' ')) return true;
  }
  return false;
}

bool is_in_columns(const std::string& name, const std::string& value, const EventHead& head) {
  return (std::ranges::contains(kLevelNames, name) &&
          base::equal_ignoring_case(value, head.level)) ||
         (std::ranges::contains(event::kServiceFields, name) && value == head.service) ||
         (std::ranges::contains(event::kMessageFields, name) && value == head.whole_message);
}

// Not so `severity=high` beside `level=info`.
bool spells_level(const std::string& value, const std::string& level) {
  if (level.empty()) return false;
  const auto place = spl2::level_place(value);
  return place ? spl2::kLevelNames[*place] == level : event::parse_number(value).has_value();
}

// It says where the event is stored, or what a column says in other words.
bool is_routine(const std::string& name, const std::string& value, const EventHead& head) {
  constexpr std::int64_t kShownNs = 1'000'000;
  const auto ns = std::ranges::contains(kTimeNames, name) ? event::parse_timestamp(value, head.when)
                                                          : std::nullopt;
  return std::ranges::contains(kStorageFields, name) ||
         (std::ranges::contains(kLevelNames, name) && spells_level(value, head.level)) ||
         (ns && std::abs(*ns - head.when.receipt_ns) < kShownNs);
}

class EventLineWriter final : public output::Writer {
 public:
  EventLineWriter(const output::WriterOptions& terminal, EventLineOptions options,
                  output::OutputBuffer& out)
      : color_(terminal.color), width_(terminal.width), options_(std::move(options)), out_(out) {}

  Result<> write(const event::EventBatch& batch) override {
    const std::vector<EventHead> heads = heads_of(batch);
    // Shippers give their metadata dotted names, and the program's own fields matter more.
    std::vector<std::size_t> order;
    for (const bool is_dotted : {false, true})
      for (const std::size_t i : event::print_order(batch))
        if ((batch.fields()[i].name.find('.') != std::string::npos) == is_dotted)
          order.push_back(i);
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      std::string_view rest = heads[row].message;
      StyledLine line = start_line(heads[row]);
      line.add_marking(take_line(rest));
      add_fields(batch, order, row, heads[row], line);
      out_.append(line.text() + '\n');
      while (!rest.empty()) {
        StyledLine further(color_, options_.words);
        further.add_marking(take_line(rest));
        out_.append("    " + further.text() + '\n');
      }
      TRY(out_.flush_if_full());
    }
    return options_.is_live ? finish() : Result<>{};
  }

  Result<> finish() override {
    if (!has_hidden_ || !options_.on_hidden) return {};
    TRY(out_.flush());
    std::exchange(options_.on_hidden, nullptr)();
    return {};
  }

 private:
  static std::string_view take_line(std::string_view& text) {
    return base::trim_end(base::take_until(text, '\n'), "\r");
  }

  // Also widens the columns, which never shrink.
  std::vector<EventHead> heads_of(const event::EventBatch& batch) {
    const auto column = [&](std::string_view name) { return query::resolve_field(batch, name); };
    const auto times = column("_time"), levels = column("_level"), errors = column("_error"),
               services = column("_service"), messages = column("_message"),
               sources = column("_source"), raws = column("_raw"), types = column("_sourcetype");
    const std::string format = std::string(options_.is_live ? "" : "%Y-%m-%d ") + "%H:%M:%S.%L" +
                               (options_.zone ? "" : "Z");
    const event::TimeZone zone = options_.zone.value_or(event::TimeZone());
    std::vector<EventHead> heads(batch.rows());
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      EventHead& head = heads[row];
      head.time = text_at(times, row);
      if (const auto ns = event::try_time_expression(head.time, 0)) {
        head.time = event::format_time(*ns, format, zone);
        head.when = {.receipt_ns = *ns, .zone = zone};
        head.seconds = event::format_time(*ns, "%S", zone);
      }
      head.level = text_at(levels, row);
      head.whole_message = text_at(messages, row);
      head.is_only_fields = options_.has_json_fields && text_at(types, row) == "json" &&
                            head.whole_message.starts_with('{') &&
                            head.whole_message == text_at(raws, row);
      if (head.is_only_fields) head.whole_message.clear();
      head.message = without_line_prefix(base::trim_end(head.whole_message), head.seconds,
                                         !head.level.empty());
      head.is_error = text_at(errors, row) == "true";
      if (head.is_error && head.level.empty()) head.level = "error";
      head.service = text_at(services, row);
      if (!options_.has_sources && head.service == text_at(sources, row)) head.service.clear();
      has_levels_ = has_levels_ || !head.level.empty();
      service_width_ =
          std::max(service_width_, std::min(shown_width(head.service), kServiceColumnsMax));
    }
    return heads;
  }

  StyledLine start_line(const EventHead& head) const {
    StyledLine line(color_, options_.words);
    const auto add_column = [&](std::string_view text, std::string_view style, std::size_t width) {
      const std::size_t end = line.width() + width;
      line.add(text, style);
      line.pad_to(end);
      line.add(" ");
    };
    std::string level = head.level;
    std::ranges::transform(level, level.begin(), [](unsigned char c) { return std::toupper(c); });
    const std::string_view style = head.is_error          ? kStyleError
                                   : head.level == "warn" ? kStyleWarning
                                   : head.level == "info" ? "32"
                                                          : kStyleDim;
    if (!head.time.empty()) add_column(head.time, kStyleDim, 0);
    if (has_levels_) add_column(level, style, kLevelColumns);
    if (service_width_ > 0) add_column(head.service, kStyleName, service_width_);
    return line;
  }

  bool explains_match(const std::string& value, const std::string& lower_message) const {
    return std::ranges::any_of(options_.words, [&](const std::string& word) {
      return lower_message.find(word) == std::string::npos &&
             base::fold_case(value).find(word) != std::string::npos;
    });
  }

  void add_fields(const event::EventBatch& batch, const std::vector<std::size_t>& order,
                  std::size_t row, const EventHead& head, StyledLine& line) {
    const std::string lower_message = base::fold_case(head.message);
    const auto has = [&](const std::string& text) {
      return head.whole_message.find(text) != std::string::npos;
    };
    // If the message is the whole line, the fields were read from it.
    const event::ColumnPtr* raws = batch.find(event::kRaw);
    const bool is_whole_line = raws != nullptr && text_at(*raws, row) == head.whole_message;
    std::vector<std::string> wanted;
    std::vector<std::string> optional;
    bool is_cut = false;
    for (const std::size_t i : order) {
      const std::string& name = batch.fields()[i].name;
      const event::ColumnPtr& column = batch.fields()[i].column;
      if (column->is_null(row) || name == event::kRaw || name == event::kTime) continue;
      const std::string value = text_at(column, row);
      const bool is_named = options_.named.contains(name);
      std::string pair = field_pair(name, value);
      if (has_word(head.whole_message, pair) || is_in_columns(name, value, head) ||
          (!is_named && is_routine(name, value, head)))
        continue;
      // The JSON around an inner message, whose members are fields as well.
      if (!is_named && !head.message.empty() && value.starts_with('{') &&
          std::ranges::contains(event::kMessageFields, name) &&
          value.find(head.whole_message) != std::string::npos)
        is_cut = true;
      else if (is_named || options_.shows_all || head.is_only_fields ||
               explains_match(value, lower_message))
        wanted.push_back(std::move(pair));
      else if (!is_whole_line || !has(value))
        optional.push_back(std::move(pair));
    }
    const char* gap = head.message.empty() ? "" : "  ";
    for (const std::string& pair : wanted) {
      line.add(std::exchange(gap, " "));
      line.add_marking(pair);
    }
    for (const std::string& pair : optional) {
      constexpr std::size_t kGapAndEllipsis = 4;
      if (line.width() + shown_width(pair) + kGapAndEllipsis > width_)
        is_cut = true;
      else
        line.add(std::exchange(gap, " ") + pair, kStyleDim);
    }
    if (is_cut) line.add(" …", kStyleDim);
    has_hidden_ = has_hidden_ || is_cut;
  }

  const bool color_;
  const std::size_t width_;
  EventLineOptions options_;
  output::OutputBuffer& out_;
  std::size_t service_width_ = 0;
  bool has_levels_ = false;
  bool has_hidden_ = false;
};

}  // namespace

std::unique_ptr<output::Writer> make_event_line_writer(const output::WriterOptions& terminal,
                                                       EventLineOptions options,
                                                       output::OutputBuffer& out) {
  return std::make_unique<EventLineWriter>(terminal, std::move(options), out);
}

}  // namespace lynxdb::cli
