// The fast path for JSON lines: lines whose layout is known become rows without a full parse, and
// only what the query reads is converted.
//
// The rows are exactly those of the full parser: both hand the same values to DocumentRow.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/parse/batch_assembler.h"
#include "data/event/parse/document_row.h"
#include "data/event/parse/event_parser.h"
#include "data/event/parse/json_layout.h"
#include "data/event/parse/json_routes.h"
#include "data/event/parse/line_parser.h"

namespace lynxdb::event {

// Belongs to one thread. Values are borrowed like the assembler's.
class LayoutPath {
 public:
  // All must outlive it.
  LayoutPath(const ParserOptions& options, LineParser& parser)
      : options_(options),
        parser_(parser),
        assembler_(parser.assembler()),
        row_(parser.document_row()),
        layouts_(options.fields_max),
        routes_(options.fields_max) {}

  // Slots may have changed: to be called when the assembler begins a chunk.
  void begin_chunk() {
    bindings_.fill(std::nullopt);
    members_.clear();
  }

  // Appends the line at `line` as a row if its layout is known. The answer is the place behind its
  // LF, null if the full parser must read it. Preconditions as JsonLayout::match.
  const char* append_line(const char* line);

  // `line` (with its LF) was a document: others may look like it.
  void learn(std::string_view line);

 private:
  // A value that means something to the row.
  struct Binding {
    std::size_t value = 0;  // Its place in the layout.
    Slot slot = 0;
    bool only_field = false;  // A field and nothing else: no label, no time.
  };
  struct Bindings {
    std::vector<Binding> values;
    std::vector<std::size_t> holders;  // Values that may be events (JsonDocument::event_inside).
    std::optional<std::size_t> container_log;  // The value that is one, by the names.
    std::optional<std::size_t> log;            // These two may be a shipped line.
    std::optional<std::size_t> message;
    // Searched for a level unless one of `levels` has a value.
    std::optional<std::size_t> level_source;
    std::vector<std::size_t> levels;
    bool is_export;  // A default here would keep std::optional from constructing it.
  };

  // The same of a member of the routes.
  struct Member {
    Binding binding;
    bool is_bound = false;
    bool is_read = false;
    NameRole::Holder holder = NameRole::Holder::kNone;
    ExportSigns signs = 0;
  };

  const char* append_by_layout(const char* line);
  const char* append_by_route(const char* line);
  // Without its line end; nullopt when it is too long.
  std::optional<std::string_view> raw_of(const char* line, const char* line_end) const;
  void bind(std::uint32_t number);
  // Whether a value of this name can make a difference to the row.
  bool is_read(const NameRole& role) const;
  const Bindings& bindings(std::size_t layout);
  static bool holds_event(const Bindings& bindings, std::span<const JsonSlice> values);
  void add(const Binding& binding, const JsonSlice& value, bool is_final);
  void add_to_row(const Binding& binding, const JsonSlice& value, bool is_final);
  void begin_row(std::string_view raw);
  void end_row(std::string_view raw, const JsonSlice* container_log);
  static const JsonSlice* shipped_line(const JsonSlice* log, const JsonSlice* message);
  std::string_view begin_shipped_row(std::string_view raw, const JsonSlice& line);
  void add_protected(const Binding& binding, const JsonSlice& value);
  void end_shipped_row(std::string_view raw, std::string_view text);
  bool add_directly(Slot slot, const JsonSlice& value);
  void add_list(Slot slot, std::string_view array);
  void add_level_of(const JsonSlice& message);

  const ParserOptions& options_;
  LineParser& parser_;
  BatchAssembler& assembler_;
  DocumentRow& row_;
  JsonLayouts layouts_;
  std::array<std::optional<Bindings>, JsonLayouts::kMax> bindings_;  // Per layout, made when used.
  JsonRoutes routes_;
  std::vector<Member> members_;  // Of routes_, bound when used.
  // Rises with each line that routes knew and layouts did not.
  std::size_t routed_ = 0;
  std::size_t routes_first_ = 0;  // For so many more lines.
  // Fields of the row that go straight to their columns once the event inside has not replaced
  // them.
  std::vector<std::pair<const Binding*, const JsonSlice*>> put_off_;
  bool may_put_off_ = false;
  std::vector<Slot> protected_;  // Of a shipper's document: in their columns already.
  std::vector<ValueView> elements_;
};

}  // namespace lynxdb::event
