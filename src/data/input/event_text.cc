#include "data/input/event_text.h"

#include <algorithm>

#include "data/event/value.h"
#include "data/input/record_fields.h"
#include "data/input/row_writer.h"
#include "data/input/table_record.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::input {
namespace {

constexpr std::string_view kNumberedEvent = "Event[";

// Without its spaces: `EventID` for `  Event ID: 7`. Empty if the line has none, or is indented as
// the rest of a value is.
std::string label_in(std::string_view line) {
  constexpr std::size_t kLabelBytesMax = 32;
  if (line.starts_with(kNumberedEvent)) return std::string(kNumberedEvent);
  const std::size_t colon = line.substr(0, kLabelBytesMax).find(':');
  if (colon == kNone || line.starts_with("   ")) return {};
  std::string label(line.substr(0, colon));
  std::erase(label, ' ');
  return std::ranges::all_of(label, base::is_alpha) ? label : std::string();
}

// Visits each label of a record with its value, which may have several lines.
void for_each_labelled(std::string_view record, const auto& visit) {
  const auto line_after = [record](std::size_t at) {
    return std::min(record.find('\n', at), record.size() - 1) + 1;
  };
  for (std::size_t at = 0, end = 0; at < record.size(); at = end) {
    const std::string label = label_in(record.substr(at));
    // Free text follows, whose labels are not the record's.
    if (label == "Description") return;
    end = line_after(at);
    while (end < record.size() && label_in(record.substr(end)).empty()) end = line_after(end);
    const std::string_view text = record.substr(at, end - at);
    if (!label.empty() && label != kNumberedEvent)
      visit(label, base::trim(text.substr(text.find(':') + 1), base::kBlanksAndNewlines));
  }
}

bool labels_time(std::string_view label) {
  return label == "Date" || label == "TimeCreated" || label == "TimeGenerated";
}

}  // namespace

bool EventText::begins(std::string_view text) {
  constexpr std::size_t kSampleBytes = 8192;
  text = base::trim(text.substr(0, kSampleBytes), base::kBlanksAndNewlines);
  const std::string first = label_in(text);
  if (first == kNumberedEvent || first == "LogName") return text.find("Event ID:") != kNone;
  if (first.empty()) return false;
  bool has_time = false;
  bool has_origin = false;
  for_each_labelled(text, [&](std::string_view label, std::string_view) {
    has_time = has_time || labels_time(label);
    has_origin = has_origin || label == "ProviderName" || label == "LevelDisplayName" ||
                 label == "EntryType";
  });
  return has_time && has_origin;
}

void EventText::take_line(std::string_view line, std::string& out) {
  line.remove_prefix(bytes_of_mark(line));
  const std::string label = line.starts_with(' ') ? std::string() : label_in(line);
  if (first_label_.empty()) first_label_ = label;
  if ((!label.empty() && label == first_label_) || record_.size() > kRecordBytesMax) end_lines(out);
  record_.append(line) += '\n';
}

void EventText::end_lines(std::string& out) {
  if (const std::string_view text = base::trim(record_, base::kBlanksAndNewlines); !text.empty()) {
    RecordFields fields;
    for_each_labelled(text, [&](std::string_view label, std::string_view value) {
      if (!value.empty() && value != "N/A")
        append_plain_value(value, fields.add(labels_time(label) ? "_time" : label));
    });
    event::append_json_string(text, fields.add("_raw"));
    fields.give(out);
  }
  record_.clear();
}

}  // namespace lynxdb::input
