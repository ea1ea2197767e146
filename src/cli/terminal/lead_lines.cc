#include "cli/terminal/lead_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cli/terminal/styled_line.h"
#include "data/event/time/time_expression.h"
#include "data/event/time/time_format.h"
#include "data/patterns/exceptions.h"
#include "query/output/terminal_text.h"
#include "query/output/utf8.h"

namespace lynxdb::cli {
namespace {

struct LeadText {
  std::string day, time, title, service, subject, figures, details;
  bool is_onset = false;
  std::string others{};  // " +2" if two more services share it.
};

// Empty for a lead.
std::string_view onset_title(std::string_view kind) {
  static const std::map<std::string_view, std::string_view> kTitles = {
      {"errors", "errors rose"},
      {"warnings", "warnings rose"},
      {"latency", "latency rose"},
      {"volume", "volume rose"},
      {"silence", "volume fell"}};
  const auto found = kTitles.find(kind);
  return found == kTitles.end() ? "" : found->second;
}

std::string cut_to(std::string_view text, std::size_t columns) {
  std::string shown;
  output::append_visible_text(text.substr(0, text.find('\n')), "", shown);
  if (output::display_width(shown) <= columns) return shown;
  return std::string(output::prefix_of_width(shown, columns - 1)) + "…";
}

// Holds the rows until the end, to align them. `spotlight` gives a few dozen at most.
class LeadLineWriter final : public output::Writer {
 public:
  LeadLineWriter(const output::WriterOptions& terminal, std::optional<event::TimeZone> zone,
                 output::OutputBuffer& out)
      : color_(terminal.color), width_(terminal.width), zone_(zone), out_(out) {}

  Result<> write(const event::EventBatch& batch) override {
    for (std::size_t row = 0; row < batch.rows(); ++row) leads_.push_back(lead_at(batch, row));
    return {};
  }

  Result<> finish() override {
    constexpr std::size_t kServiceWidthMax = 24;
    std::size_t title_width = 0;
    std::size_t service_width = 0;
    for (LeadText& lead : leads_) {
      lead.service = cut_to(lead.service, kServiceWidthMax) + lead.others;
      title_width = std::max(title_width, shown_width(lead.title));
      service_width = std::max(service_width, shown_width(lead.service));
    }
    std::string day;
    for (const LeadText& lead : leads_) {
      StyledLine heading(color_);
      heading.add(lead.day, kStyleDim);
      if (std::exchange(day, lead.day) != lead.day) out_.append(heading.text() + '\n');
      write_line(lead, title_width, service_width);
    }
    return {};
  }

 private:
  std::string time_as(const std::string& time, std::string_view format) const {
    const auto ns = event::try_time_expression(time, 0);
    return ns ? event::format_time(*ns, format, zone_.value_or(event::TimeZone())) : time;
  }

  LeadText lead_at(const event::EventBatch& batch, std::size_t row) const {
    const auto cell = [&](std::string_view name) {
      const event::ColumnPtr* column = batch.find(name);
      return column == nullptr || (*column)->is_null(row) ? "" : event::text((*column)->value(row));
    };
    const std::string kind = cell("kind");
    const char* day_format = zone_ ? "%Y-%m-%d %z" : "%Y-%m-%d UTC";
    LeadText lead{.day = time_as(cell("time"), day_format),
                  .time = time_as(cell("time"), "%H:%M:%S"),
                  .title = std::string(onset_title(kind)),
                  .service = cell("service"),
                  .subject = cell("sample"),
                  .figures = fmt::format("{} → {} {}", cell("before"), cell("after"), cell("unit")),
                  .details = cell("details"),
                  .is_onset = !onset_title(kind).empty()};
    if (!lead.is_onset) lead.title = "  " + kind;
    if (const long services = std::strtol(cell("services").c_str(), nullptr, 10); services > 1)
      lead.others = fmt::format(" +{}", services - 1);
    // A lead about a message has its pattern as the value; one of its events reads better.
    if (const std::string field = cell("field"); field == "_error") {
      lead.title += " errors";
    } else if (!field.empty() && !field.starts_with("template(")) {
      if (!lead.subject.empty()) lead.details = lead.subject + "  " + lead.details;
      lead.subject = field + (kind == "higher" || kind == "lower" ? "" : "=" + cell("value"));
    }
    if (cell("weak") == "true") lead.title += " (weak)";
    if (lead.subject.empty() && cell("field") != "_error") lead.subject = cell("value");
    const std::string value = cell("value");
    if (const auto root = patterns::split_exception(value).second;
        !root.empty() && !lead.subject.ends_with(root))
      lead.subject = fmt::format("{}: {}", root, lead.subject);
    if (kind == "rare")
      lead.figures = cell("before") == "0" ? "first time" : cell("before") + " before";
    if (const std::string until = cell("until"); !until.empty() && lead.is_onset)
      lead.figures +=
          (lead.details.empty() ? ", until " : ", at least until ") +
          time_as(until, time_as(until, day_format) == lead.day ? "%H:%M:%S" : "%Y-%m-%d %H:%M:%S");
    if (!cell("host").empty()) lead.details = "host=" + cell("host") + " " + lead.details;
    return lead;
  }

  // A narrow terminal wraps the line rather than lose the subject.
  void write_line(const LeadText& lead, std::size_t title_width, std::size_t service_width) {
    constexpr std::size_t kSubjectWidthMin = 48;
    constexpr std::size_t kDetailsWidthMin = 16;
    StyledLine line(color_);
    line.add(lead.time + "  ", kStyleDim);
    const std::size_t start = line.width();
    line.add(lead.title, lead.is_onset ? kStyleError : "");
    line.pad_to(start + title_width + 2);
    line.add(lead.service, kStyleName);
    line.pad_to(start + title_width + service_width + 4);
    const auto room = [&](std::size_t kept) {
      return width_ - std::min(width_, line.width() + kept);
    };
    const std::size_t subject_width =
        std::max(kSubjectWidthMin, room(shown_width(lead.figures) + 2));
    if (!lead.subject.empty()) line.add(cut_to(lead.subject, subject_width) + "  ");
    line.add(lead.figures, kStyleWarning);
    if (!lead.details.empty() && room(2) >= kDetailsWidthMin)
      line.add("  " + cut_to(lead.details, room(2)), kStyleDim);
    out_.append(line.text() + '\n');
  }

  const bool color_;
  const std::size_t width_;
  const std::optional<event::TimeZone> zone_;
  output::OutputBuffer& out_;
  std::vector<LeadText> leads_;
};

}  // namespace

std::unique_ptr<output::Writer> make_lead_line_writer(const output::WriterOptions& terminal,
                                                      std::optional<event::TimeZone> zone,
                                                      output::OutputBuffer& out) {
  return std::make_unique<LeadLineWriter>(terminal, zone, out);
}

}  // namespace lynxdb::cli
