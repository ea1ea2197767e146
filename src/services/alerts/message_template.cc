#include "services/alerts/message_template.h"

#include <fmt/format.h>

#include <array>
#include <cmath>
#include <optional>
#include <utility>

#include "data/event/value.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::alerts {
namespace {

using Part = Template::Part;

constexpr std::size_t kRenderedBytesMax = 2048;

bool take_word(std::string_view& text, std::string_view word) {
  if (!text.starts_with(word)) return false;
  text = base::trim_start(text.substr(word.size()), base::kBlanksAndNewlines);
  return true;
}

std::optional<Part> read_reference(std::string_view text) {
  if (text == "$value") return Part{.source = Part::Source::kValue};
  const bool is_index = take_word(text, "index ");
  Part part{.source = Part::Source::kLabel};
  if (take_word(text, "$row"))
    part.source = Part::Source::kRow;
  else if (!take_word(text, "$labels"))
    return std::nullopt;
  if (is_index) {
    if (text.size() < 3 || text.front() != '"' || text.find('"', 1) != text.size() - 1)
      return std::nullopt;
    part.text = text.substr(1, text.size() - 2);
  } else {
    if (text.size() < 2 || text.front() != '.' ||
        text.find_first_of(" \t\r\n|\"()$") != std::string_view::npos)
      return std::nullopt;
    part.text = text.substr(1);
  }
  if (part.text.find('`') != std::string::npos) return std::nullopt;
  return part;
}

Result<Part> read_action(std::string_view written) {
  std::string_view text = written;
  bool humanizes = take_word(text, "humanize ");
  if (const std::size_t bar = text.rfind('|');
      bar != std::string_view::npos &&
      base::trim_start(text.substr(bar + 1), base::kBlanksAndNewlines) == "humanize") {
    humanizes = true;
    text = base::trim_end(text.substr(0, bar), base::kBlanksAndNewlines);
  }
  std::optional<Part> part = read_reference(text);
  if (!part)
    return Error{ErrorCode::kInvalidArgument,
                 "unsupported template expression {{ " + shortened(written, 80) + " }}",
                 R"(use $labels.NAME, index $labels "NAME", $value, $row.NAME or humanize)"};
  part->humanizes = humanizes;
  return *std::move(part);
}

// Four significant digits and a metric prefix, as in Prometheus.
std::string humanized(std::string_view text) {
  constexpr std::array<std::string_view, 11> kPrefixes = {"p", "n", "u", "m", "", "k",
                                                          "M", "G", "T", "P", "E"};
  const std::optional<event::ValueView> parsed = event::parse_number(text);
  if (!parsed || parsed->is_null()) return std::string(text);
  double number = parsed->type() == event::Type::kInt ? static_cast<double>(parsed->as_int())
                                                      : parsed->as_float();
  std::size_t prefix = 4;
  for (; std::abs(number) >= 1000 && prefix + 1 < kPrefixes.size(); ++prefix) number /= 1000;
  for (; number != 0 && std::abs(number) < 1 && prefix > 0; --prefix) number *= 1000;
  return fmt::format("{:.4g}{}", number, kPrefixes[prefix]);
}

}  // namespace

Result<Template> parse_template(std::string_view text) {
  Template parsed{.text = std::string(text)};
  for (std::size_t open = text.find("{{"); open != std::string_view::npos; open = text.find("{{")) {
    const std::size_t close = text.find("}}", open);
    if (close == std::string_view::npos)
      return Error{ErrorCode::kInvalidArgument, "unclosed {{ in a template", "add the closing }}"};
    std::string_view before = text.substr(0, open);
    std::string_view action = text.substr(open + 2, close - open - 2);
    text.remove_prefix(close + 2);
    if (take_word(action, "- ")) before = base::trim_end(before, base::kBlanksAndNewlines);
    if (action.ends_with(" -")) {
      action.remove_suffix(2);
      text = base::trim_start(text, base::kBlanksAndNewlines);
    }
    parsed.parts.push_back({.text = std::string(before)});
    parsed.parts.push_back(TRY(read_action(base::trim(action, base::kBlanksAndNewlines))));
  }
  parsed.parts.push_back({.text = std::string(text)});
  return parsed;
}

std::string render(const Template& message, const Labels& labels, const Labels& row,
                   std::string_view value) {
  if (message.program) return shortened(message.program(labels, value), kRenderedBytesMax);
  std::string text;
  for (const Part& part : message.parts) {
    std::string_view piece = part.source == Part::Source::kText ? part.text : value;
    if (part.source == Part::Source::kLabel || part.source == Part::Source::kRow) {
      const Labels& values = part.source == Part::Source::kRow ? row : labels;
      const auto found = values.find(part.text);
      piece = found == values.end() ? std::string_view() : found->second;
    }
    text += part.humanizes ? humanized(piece) : std::string(piece);
    if (text.size() > kRenderedBytesMax) break;
  }
  return shortened(text, kRenderedBytesMax);
}

std::string shortened(std::string_view text, std::size_t bytes_max) {
  constexpr std::string_view kEllipsis = "…";
  if (text.size() <= bytes_max) return std::string(text);
  std::size_t end = bytes_max - kEllipsis.size();
  while (end > 0 && base::is_continuation(text[end])) --end;
  return std::string(text.substr(0, end)) + std::string(kEllipsis);
}

}  // namespace lynxdb::alerts
