#include "data/event/parse/layout_path.h"

#include <algorithm>

#include "data/event/parse/json_containers.h"
#include "data/event/parse/json_reader.h"
#include "data/event/parse/terminal_text.h"
#include "platform/base/byte_block.h"
#include "platform/base/check.h"

namespace lynxdb::event {
namespace {

// Scanned before: reading it again cannot fail.
ValueView read_scalar(JsonReader& reader, Arena& arena) {
  if (reader.peek() == '"') {
    JsonString string;
    LYNXDB_CHECK(reader.read_string(string));
    return ValueView::string(string.has_escapes ? shown_copy(string.raw, arena) : string.raw);
  }
  ValueView value;
  LYNXDB_CHECK(reader.read_plain(value));
  return value;
}

// Whether it may be a JSON object in a string, whose fields are the full parser's business.
bool may_be_event(const JsonSlice& value) {
  return value.kind == JsonKind::kEscapedString && *value.begin == '{';
}

// At most 18 digits.
std::int64_t read_int(std::string_view text) {
  const bool negative = text.front() == '-';
  std::int64_t value = 0;
  for (const char c : text.substr(negative ? 1 : 0)) value = value * 10 + (c - '0');
  return negative ? -value : value;
}

// What JsonReader makes of the usual float: few digits, no exponent, no zero at the end.
bool append_short_decimal(std::string_view text, ColumnBuilder& column) {
  constexpr std::size_t kBytesMax = 15;
  static constexpr std::array<double, kBytesMax> kPowers = {
      1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14};
  if (text.size() > kBytesMax || text.back() == '0') return false;
  std::int64_t mantissa = 0;
  std::size_t point = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '.') {
      point = i;
      continue;
    }
    if (text[i] < '0' || text[i] > '9') return false;
    mantissa = mantissa * 10 + (text[i] - '0');
  }
  column.append_float(static_cast<double>(mantissa) / kPowers[text.size() - 1 - point]);
  return true;
}

}  // namespace

bool LayoutPath::is_read(const NameRole& role) const {
  using Special = NameRole::Special;
  if (!role.is_field && !role.has_meaning()) return false;
  if (role.special == Special::kSource) return assembler_.wants_source();
  if (role.special == Special::kRaw) return assembler_.wants_raw();
  return true;
}

const LayoutPath::Bindings& LayoutPath::bindings(std::size_t layout) {
  std::optional<Bindings>& bindings = bindings_[layout];
  if (bindings) return *bindings;
  bindings.emplace();
  const std::vector<std::string>& names = layouts_.layout(layout).names();
  bool has_stream = false;
  ExportSigns signs = 0;
  auto best_message = NameRole::kMessages.end();
  for (std::size_t i = 0; i < names.size(); ++i) {
    const Slot slot = assembler_.slot(names[i]);
    const NameRole role = slot == BatchAssembler::kNoSlot ? NameRole() : assembler_.role(slot);
    if (role.holder == NameRole::Holder::kLog) bindings->log = i;
    if (role.holder == NameRole::Holder::kMessage) bindings->message = i;
    signs |= role.signs;
    has_stream = has_stream || role.holder == NameRole::Holder::kStream;
    if (role.holder == NameRole::Holder::kLevel) bindings->levels.push_back(i);
    const auto message = std::find(NameRole::kMessages.begin(), best_message, role.holder);
    // Of several such names the last counts, as in the full parser.
    const bool is_later = role.holder == NameRole::Holder::kOtherMessage &&
                          message != NameRole::kMessages.end() && *message == role.holder;
    if ((message != best_message || is_later) && parser_.reads_message_levels()) {
      best_message = message;
      bindings->level_source = i;
    }
    if (role.may_hold_event()) bindings->holders.push_back(i);
    if (slot != BatchAssembler::kNoSlot && !is_read(role)) continue;
    bindings->values.push_back(
        {.value = i, .slot = slot, .only_field = role.is_field && !role.has_meaning()});
  }
  bindings->is_export = is_export(signs);
  if (has_stream) bindings->container_log = bindings->log;
  return *bindings;
}

bool LayoutPath::holds_event(const Bindings& bindings, std::span<const JsonSlice> values) {
  for (const std::size_t i : bindings.holders) {
    if (may_be_event(values[i])) return true;
  }
  return false;
}

void LayoutPath::add_list(Slot slot, std::string_view array) {
  elements_.clear();
  JsonReader reader(array);
  read_json_elements(reader, [&] {
    const ValueView element = read_scalar(reader, assembler_.arena());
    if (!element.is_null()) elements_.push_back(element);
    return true;
  });
  row_.add_list(slot, elements_);
}

// As JsonDocument::message_without_level.
void LayoutPath::add_level_of(const JsonSlice& message) {
  const bool has_escapes = message.kind == JsonKind::kEscapedString;
  if (has_escapes || message.kind == JsonKind::kString)
    parser_.add_level_of_message({.raw = message.text(), .has_escapes = has_escapes});
}

// The names of a layout are all different, so that a value may go to its column at once.
LYNXDB_INLINE bool LayoutPath::add_directly(Slot slot, const JsonSlice& value) {
  ColumnBuilder* column = assembler_.direct_column(slot);
  if (column == nullptr) return false;
  switch (value.kind) {
    case JsonKind::kNull:
      return true;
    case JsonKind::kFalse:
    case JsonKind::kTrue:
      column->append_bool(value.kind == JsonKind::kTrue);
      return true;
    case JsonKind::kInt:
      column->append_int(read_int(value.text()));
      return true;
    case JsonKind::kFloat: {
      if (append_short_decimal(value.text(), *column)) return true;
      JsonReader reader(value.text());
      column->append(with_marked_zero(read_scalar(reader, assembler_.arena()), value.text()));
      return true;
    }
    case JsonKind::kString:
      column->append_borrowed_string(value.text());
      return true;
    default:
      return false;
  }
}

// `is_final`: no event inside may bring another value of this name.
LYNXDB_INLINE void LayoutPath::add(const Binding& binding, const JsonSlice& value, bool is_final) {
  if (!binding.only_field || !is_final || !add_directly(binding.slot, value))
    add_to_row(binding, value, is_final);
}

void LayoutPath::add_to_row(const Binding& binding, const JsonSlice& value, bool is_final) {
  const Slot slot = binding.slot;
  if (slot == BatchAssembler::kNoSlot) return assembler_.note_missing_slot();
  if (binding.only_field && !is_final && may_put_off_) {
    put_off_.emplace_back(&binding, &value);
    return;
  }
  switch (value.kind) {
    case JsonKind::kString:
      return row_.add(slot, ValueView::string(value.text()));
    case JsonKind::kArray:
      return add_list(slot, value.text());
    case JsonKind::kEscapedString:
      return row_.add(slot, ValueView::string(shown_copy(value.text(), assembler_.arena())));
    default: {
      JsonReader reader(value.text());
      const ValueView plain = read_scalar(reader, assembler_.arena());
      return row_.add_number(slot, with_marked_zero(plain, value.text()), value.text());
    }
  }
}

std::optional<std::string_view> LayoutPath::raw_of(const char* line, const char* line_end) const {
  std::string_view raw(line, static_cast<std::size_t>(line_end - line) - 1);
  if (raw.ends_with('\r')) raw.remove_suffix(1);
  if (raw.size() > options_.line_bytes_max) return std::nullopt;
  return raw;
}

void LayoutPath::begin_row(std::string_view raw) {
  row_.begin();
  // Which fields are too many depends on their order. None is where each takes three bytes or more.
  may_put_off_ = raw.size() / 3 + kFixedSlots < options_.fields_max;
}

void LayoutPath::end_row(std::string_view raw, const JsonSlice* container_log) {
  RowHead head = row_.head(raw);
  if (container_log != nullptr && container_log->kind == JsonKind::kString)
    parser_.add_container_event(container_log->text(), head);
  if (container_log != nullptr && container_log->kind == JsonKind::kEscapedString)
    parser_.add_container_event(shown_copy(container_log->text(), assembler_.arena()), head);
  if (container_log != nullptr) assembler_.listen_to(BatchAssembler::Speaker::kLateWrapper);
  for (const auto& [binding, value] : put_off_) {
    if (!assembler_.was_set(binding->slot))
      add(*binding, *value, true);
    else
      add_to_row(*binding, *value, true);
  }
  put_off_.clear();
  assembler_.end_row(head);
}

// As JsonDocument::shipped_line. ShippedLine::kLog comes only with envelopes, which have no layout.
const JsonSlice* LayoutPath::shipped_line(const JsonSlice* log, const JsonSlice* message) {
  for (const JsonSlice* value : {log, message}) {
    if (value == nullptr) continue;
    const bool is_text =
        value->kind == JsonKind::kString || value->kind == JsonKind::kEscapedString;
    if (is_text && !value->text().empty()) return value;
  }
  return nullptr;
}

// Empty: the line may be JSON, whose fields replace the document's. That takes the full parser.
std::string_view LayoutPath::begin_shipped_row(std::string_view raw, const JsonSlice& line) {
  const std::string_view text =
      line.kind == JsonKind::kString ? line.text() : shown_copy(line.text(), assembler_.arena());
  const std::size_t first = text.find_first_not_of(" \t");
  if (first == std::string_view::npos || text[first] == '{') return {};
  begin_row(raw);
  return text;
}

void LayoutPath::add_protected(const Binding& binding, const JsonSlice& value) {
  // Values that go straight to their columns do not count towards the limit of fields.
  if (!may_put_off_ || !binding.only_field || !add_directly(binding.slot, value))
    return add_to_row(binding, value, true);
  if (value.kind != JsonKind::kNull) protected_.push_back(binding.slot);
}

void LayoutPath::end_shipped_row(std::string_view raw, std::string_view text) {
  for (const Slot slot : protected_) assembler_.protect(slot);
  protected_.clear();
  RowHead head = row_.head(raw);
  parser_.add_shipped_line(text, head);
  assembler_.end_row(head);
}

const char* LayoutPath::append_by_layout(const char* line) {
  const std::optional<JsonLayouts::Match> match = layouts_.match(line);
  if (!match) return nullptr;
  const std::optional<std::string_view> raw = raw_of(line, match->line_end);
  if (!raw) return nullptr;
  const Bindings& known = bindings(match->layout);
  if (known.is_export) return nullptr;
  const JsonSlice* const log = known.container_log ? &match->values[*known.container_log] : nullptr;
  if (log == nullptr && holds_event(known, match->values)) return nullptr;
  if (options_.shipped_line == ShippedLine::kLogOrMessage && log == nullptr) {
    const auto at = [&](std::optional<std::size_t> i) { return i ? &match->values[*i] : nullptr; };
    if (const JsonSlice* shipped = shipped_line(at(known.log), at(known.message))) {
      const std::string_view text = begin_shipped_row(*raw, *shipped);
      if (text.empty()) return nullptr;
      for (const Binding& binding : known.values)
        add_protected(binding, match->values[binding.value]);
      end_shipped_row(*raw, text);
      return match->line_end;
    }
  }
  const auto is_null = [&](std::size_t i) { return match->values[i].kind == JsonKind::kNull; };
  const bool lacks_level =
      known.level_source && log == nullptr && std::ranges::all_of(known.levels, is_null);
  // Only the full parser knows whether there is room for one more field.
  if (lacks_level && match->values.size() >= options_.fields_max) return nullptr;
  begin_row(*raw);
  for (const Binding& binding : known.values)
    add(binding, match->values[binding.value], log == nullptr);
  if (lacks_level) add_level_of(match->values[*known.level_source]);
  end_row(*raw, log);
  return match->line_end;
}

void LayoutPath::bind(std::uint32_t number) {
  const Slot slot = assembler_.slot(routes_.name(number));
  const NameRole role = slot == BatchAssembler::kNoSlot ? NameRole() : assembler_.role(slot);
  members_[number] = {.binding = {.slot = slot, .only_field = role.is_field && !role.has_meaning()},
                      .is_bound = true,
                      .is_read = slot == BatchAssembler::kNoSlot || is_read(role),
                      .holder = role.holder,
                      .signs = role.signs};
}

const char* LayoutPath::append_by_route(const char* line) {
  using Holder = NameRole::Holder;
  const std::optional<JsonRoutes::Match> match = routes_.match(line);
  if (!match) return nullptr;
  const std::optional<std::string_view> raw = raw_of(line, match->line_end);
  if (!raw) return nullptr;
  members_.resize(routes_.members());
  std::array<const JsonSlice*, NameRole::kHolders> holders{};
  const auto holder = [&](Holder which) -> auto& {
    return holders[static_cast<std::size_t>(which)];
  };
  ExportSigns signs = 0;
  for (const auto& [slice, number] : match->values) {
    if (!members_[number].is_bound) bind(number);
    holder(members_[number].holder) = &slice;
    signs |= members_[number].signs;
  }
  if (is_export(signs)) return nullptr;
  // As JsonDocument::event_inside.
  const JsonSlice* const log = holder(Holder::kStream) != nullptr ? holder(Holder::kLog) : nullptr;
  if (log == nullptr) {
    if (holder(Holder::kJournalMessage) != nullptr && holder(Holder::kJournalTime) != nullptr)
      return nullptr;
    for (const Holder which : {Holder::kLog, Holder::kMessage, Holder::kJournalMessage})
      if (holder(which) != nullptr && may_be_event(*holder(which))) return nullptr;
  }
  if (options_.shipped_line == ShippedLine::kLogOrMessage && log == nullptr) {
    if (const JsonSlice* shipped = shipped_line(holder(Holder::kLog), holder(Holder::kMessage))) {
      const std::string_view text = begin_shipped_row(*raw, *shipped);
      if (text.empty()) return nullptr;
      for (const auto& [slice, number] : match->values)
        if (members_[number].is_read) add_protected(members_[number].binding, slice);
      end_shipped_row(*raw, text);
      layouts_.reward();
      return match->line_end;
    }
  }
  const auto is_level = [&](const auto& value) {
    return members_[value.member].holder == Holder::kLevel && value.slice.kind != JsonKind::kNull;
  };
  const JsonSlice* const level = holder(Holder::kLevel);
  const bool has_level = level != nullptr && (level->kind != JsonKind::kNull ||
                                              std::ranges::any_of(match->values, is_level));
  const bool lacks_level = !has_level && log == nullptr && parser_.reads_message_levels();
  if (lacks_level && match->values.size() >= options_.fields_max) return nullptr;
  begin_row(*raw);
  for (const auto& [slice, number] : match->values)
    if (members_[number].is_read) add(members_[number].binding, slice, log == nullptr);
  if (lacks_level) {
    const auto message = std::ranges::find_if(
        NameRole::kMessages, [&](Holder which) { return holder(which) != nullptr; });
    if (message != NameRole::kMessages.end()) add_level_of(*holder(*message));
  }
  end_row(*raw, log);
  layouts_.reward();
  return match->line_end;
}

// A layout that fits is quicker than a route, but all of them are tried on a line that fits none.
const char* LayoutPath::append_line(const char* line) {
  constexpr std::size_t kRoutedWeight = 4;
  constexpr std::size_t kRoutedMax = 32;
  constexpr std::size_t kRoutesFirstLines = 2048;
  if (routes_first_ > 0) {
    --routes_first_;
    const char* const end = append_by_route(line);
    return end != nullptr ? end : append_by_layout(line);
  }
  if (const char* const end = append_by_layout(line)) {
    routed_ -= routed_ > 0 ? 1 : 0;
    return end;
  }
  const char* const end = append_by_route(line);
  if (end != nullptr && (routed_ += kRoutedWeight) > kRoutedMax) {
    routed_ = 0;
    routes_first_ = kRoutesFirstLines;
  }
  return end;
}

void LayoutPath::learn(std::string_view line) {
  const std::optional<std::size_t> place = layouts_.learn(line);
  if (!place) return;
  bindings_[*place].reset();
  if (!routes_.learn(layouts_.layout(*place))) members_.clear();
}

}  // namespace lynxdb::event
