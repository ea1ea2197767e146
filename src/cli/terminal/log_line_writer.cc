#include "cli/terminal/log_line_writer.h"

#include <algorithm>
#include <cctype>
#include <string>
#include <utility>

#include "data/event/time/time_expression.h"
#include "data/event/time/time_format.h"
#include "query/expression/nodes/level.h"
#include "query/output/terminal_text.h"

namespace lynxdb::cli {
namespace {

class LogLineWriter final : public output::Writer {
 public:
  LogLineWriter(event::TimeZone zone, bool color, output::OutputBuffer& out)
      : zone_(std::move(zone)), color_(color), out_(out) {}

  Result<> write(const event::EventBatch& batch) override {
    const event::ColumnPtr levels = query::derive_level(batch);
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      line_.clear();
      rest_.clear();
      for (const event::Field& field : batch.fields())
        if (!field.column->is_null(row))
          rest_.emplace_back(field.name, event::text(field.column->value(row)));
      write_line(levels->is_null(row) ? "" : std::string(levels->view(row).as_string()));
      out_.append(line_ + '\n');
    }
    return out_.flush_if_full();
  }

 private:
  void write_line(std::string level) {
    if (const auto ns = event::try_time_expression(take("_time"), 0))
      add(event::format_time(*ns, "%H:%M:%S.%L", zone_), "2");
    const char* style = level == "error" || level == "fatal" ? "1;31"
                        : level == "warn"                    ? "33"
                        : level == "info"                    ? "32"
                                                             : "2";
    std::ranges::transform(level, level.begin(), [](unsigned char c) { return std::toupper(c); });
    if (!level.empty()) add("[" + level + "]", style);
    if (!level.empty()) take("level");
    add(take("host"), "36");
    if (const std::string source = take("_source"); !source.empty()) add(source + ":", "36");
    const std::string raw = take("_raw");
    std::string message = take("message");
    if (message.empty()) message = take("msg");
    if (message.empty() && !raw.starts_with('{')) message = raw;
    add(message, "");
    // Of a line of text only what commands have added; all else stands in it.
    const bool is_text = !raw.empty() && !raw.starts_with('{');
    for (const auto& [name, value] : rest_)
      if (raw.empty() ||
          (!name.starts_with('_') && (!is_text || raw.find(value) == std::string::npos)))
        add(name + "=" + value, message.empty() ? "" : "2");
  }

  std::string take(std::string_view name) {
    const auto found = std::ranges::find(rest_, name, &decltype(rest_)::value_type::first);
    if (found == rest_.end()) return "";
    std::string value = std::move(found->second);
    rest_.erase(found);
    return value;
  }

  void add(const std::string& text, const std::string& style) {
    if (text.empty()) return;
    if (!line_.empty()) line_ += ' ';
    if (color_ && !style.empty()) line_ += "\x1b[" + style + "m";
    output::append_visible_text(text, "\n\t", line_);
    if (color_ && !style.empty()) line_ += "\x1b[0m";
  }

  const event::TimeZone zone_;
  const bool color_;
  output::OutputBuffer& out_;
  std::string line_;
  std::vector<std::pair<std::string, std::string>> rest_;  // Fields that are not in it yet.
};

}  // namespace

std::unique_ptr<output::Writer> make_log_line_writer(event::TimeZone zone, bool color,
                                                     output::OutputBuffer& out) {
  return std::make_unique<LogLineWriter>(std::move(zone), color, out);
}

}  // namespace lynxdb::cli
