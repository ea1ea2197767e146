// An entry while the stages work on it: Loki's rules for changing its labels.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>
#include "data/event/column.h"
#include "data/event/line_fields.h"
#include "data/event/parse/copied_names.h"
#include "query/logql/labels/labels.h"

namespace lynxdb::logql {

// A line on its way through the stages.
struct Entry {
  std::int64_t time_ns = 0;
  std::string_view line{};
  Labels labels{};
  double value = 0;             // Set by `unwrap`.
  std::string_view envelope{};  // A shipper's JSON around the line, which `json` reads too.
  // Unless it is empty, the values of Pipeline::line_fields(), which then stand in for the line.
  std::span<const std::optional<std::string_view>> line_fields{};
};

namespace stages {

// The values of `__error__`.
inline constexpr std::string_view kJsonError = "JSONParserErr";
inline constexpr std::string_view kLogfmtError = "LogfmtParserErr";
inline constexpr std::string_view kLabelFilterError = "LabelFilterErr";
inline constexpr std::string_view kSampleError = "SampleExtractionErr";
inline constexpr std::string_view kTemplateError = "TemplateFormatErr";

inline bool is_error_label(std::string_view name) {
  return name == kErrorLabel || name == kErrorDetailsLabel;
}

// Buffers that a thread reuses from line to line. Their content is valid within one stage.
struct Scratch {
  std::string text;
  std::vector<std::string_view> views;
};

// A thread has at most one at a time. Texts given to it must live as long as the entry.
class LineState {
 public:
  LineState(Entry& line_entry, event::Arena& line_arena);
  LineState(const LineState&) = delete;
  LineState& operator=(const LineState&) = delete;

  // Null if there is none. Valid until the labels change.
  const Label* find(std::string_view name) { return find_to_change(name); }
  std::string_view value_of(std::string_view name) {
    const Label* const label = find(name);
    return label == nullptr ? std::string_view() : label->value;
  }

  // Whether a parsed field of this name gets `_extracted`: the names of the stream's labels, even
  // if a stage has removed them, and those of the error labels.
  bool is_reserved(std::string_view name) { return is_reserved(name, find(name)); }

  // Adds a field of the line. It is discarded if it meets metadata or another parsed label.
  void set_field(std::string_view name, std::string_view value) {
    add_field(name, value, /*replaces_parsed=*/false);
  }
  // The same for a field that `json` or `logfmt` lists, which replaces any parsed label.
  void set_listed_field(std::string_view name, std::string_view value) {
    add_field(name, value, /*replaces_parsed=*/true);
  }
  // Replaces a label of any class with a parsed one.
  void set(std::string_view name, std::string_view value) {
    assign(find_to_change(name), name, value);
  }
  // Empty `details` set no label.
  void set_error(std::string_view error, std::string_view details);
  // False, and sets `error`, once the stages have copied 16 MB for this line.
  bool has_room(std::string_view error);
  bool has_error() { return !value_of(kErrorLabel).empty(); }

  template <typename Predicate>
  void remove_if(Predicate is_removed) {
    std::erase_if(entry.labels, [&](const Label& label) {
      if (!is_removed(label)) return false;
      note_lost(label);
      return true;
    });
    indexed_ = 0;
  }
  void remove(std::string_view name) {
    remove_if([name](const Label& label) { return label.name == name; });
  }

  Scratch& scratch() { return buffers_.scratch; }

  Entry& entry;
  event::Arena& arena;
  std::size_t template_work = 0;  // See TemplateInput.

 private:
  // More labels than these are found through a hash table.
  static constexpr std::size_t kScannedLabelsMax = 48;

  struct Buffers {
    Scratch scratch;
    std::vector<std::string_view> lost_stream_names;
    std::vector<std::uint32_t> slots;  // A position in entry.labels plus one; 0 is free.
  };
  static Buffers& buffers_of_thread();

  Label* find_to_change(std::string_view name) {
    if (entry.labels.size() > kScannedLabelsMax) return find_in_index(name);
    for (Label& label : entry.labels)
      if (label.name == name) return &label;
    return nullptr;
  }
  Label* find_in_index(std::string_view name);
  std::uint32_t& slot_of(std::string_view name);
  bool is_reserved(std::string_view name, const Label* found) const;
  void add_field(std::string_view name, std::string_view value, bool replaces_parsed);
  void assign(Label* found, std::string_view name, std::string_view value);
  void note_lost(const Label& label) {
    if (label.kind == LabelClass::kStream && !label.is_derived)
      buffers_.lost_stream_names.push_back(label.name);
  }

  Buffers& buffers_;
  const std::size_t arena_bytes_before_ = arena.memory_bytes();
  std::size_t indexed_ = 0;  // The first labels that are in the hash table.
};

}  // namespace stages
}  // namespace lynxdb::logql
