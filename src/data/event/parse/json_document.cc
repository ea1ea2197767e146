#include "data/event/parse/json_document.h"

#include "data/event/parse/json_containers.h"
#include "data/event/parse/terminal_text.h"

namespace lynxdb::event {
namespace {

std::string_view slice(const char* begin, const JsonReader& in) {
  return {begin, static_cast<std::size_t>(in.position() - begin)};
}

}  // namespace

JsonDocument::Outcome JsonDocument::read(std::string_view text) {
  was_repaired_ = false;
  const Outcome outcome = read_strictly(text);
  if (outcome != Outcome::kNoObject) return outcome;
  const std::string_view strict = repaired(text);
  if (strict.empty()) return Outcome::kNoObject;
  was_repaired_ = true;
  return read_strictly(strict);
}

std::string_view JsonDocument::repaired(std::string_view text) {
  const std::string_view strict = repair_.repaired(text);
  return strict.empty() ? strict : assembler_.arena().copy(strict);
}

JsonReader JsonDocument::begin_object(std::string_view text) {
  text_ = text;
  signs_ = 0;
  holders_.fill(nullptr);
  end_ = text.data() + text.size();
  path_.clear();
  previous_ = BatchAssembler::kNoSlot;
  JsonReader in(text);
  in.skip_spaces();
  return in;
}

JsonDocument::Outcome JsonDocument::read_strictly(std::string_view text) {
  row_.begin();
  JsonReader in = begin_object(text);
  // Every record of a shipper is an envelope, so that is tried first.
  if (read_envelope(text)) return Outcome::kEnvelope;
  if (!walk_object(in, 1)) return Outcome::kNoObject;
  in.skip_spaces();
  return in.at_end() ? Outcome::kDocument : Outcome::kNoObject;
}

bool JsonDocument::add_object(std::string_view text) {
  JsonReader in = begin_object(text);
  return walk_object(in, 1);
}

void JsonDocument::add_attached(std::string_view text) {
  is_attaching_ = true;
  add_object(text);
  is_attaching_ = false;
}

void JsonDocument::add_if_absent(std::string_view name, std::string_view json) {
  const Slot slot = assembler_.slot(name);
  if (json.empty() || !assembler_.is_field(slot) || assembler_.was_set(slot)) return;
  JsonReader in(json);
  walk_value(in, slot);
}

bool JsonDocument::walk_object(JsonReader& in, std::size_t level) {
  if (!in.take('{')) return false;
  in.skip_spaces();
  if (in.take('}')) return true;
  for (;;) {
    if (!walk_member(in, level)) return false;
    in.skip_spaces();
    if (in.take('}')) return true;
    if (!in.take(',')) return false;
  }
}

bool JsonDocument::walk_member(JsonReader& in, std::size_t level) {
  JsonString raw_name;
  if (!in.read_name(raw_name)) return false;
  const std::string_view name = unescaped(raw_name);
  if (name.empty()) return in.skip_value();

  std::string_view full_name = name;
  const std::size_t path_size = path_.size();
  if (level > 1) {
    path_.append(name);
    full_name = path_;
  }
  const Slot slot = assembler_.slot_after(previous_, full_name);
  if (slot != BatchAssembler::kNoSlot) previous_ = slot;
  if (slot != BatchAssembler::kNoSlot && in.peek() != '{') {
    const Holder holder = assembler_.role(slot).holder;
    signs_ |= assembler_.role(slot).signs;
    if (holder != Holder::kNone && (holder != Holder::kLevel || in.peek() != 'n'))
      value_of(holder) = in.position();
  }
  const bool goes_down = in.peek() == '{' && level < kLevelsMax;
  const bool is_idle = slot != BatchAssembler::kNoSlot && assembler_.role(slot).is_idle();
  if (is_attaching_ && (is_idle || !goes_down)) assembler_.attach(slot);
  if (is_idle && !(goes_down && assembler_.role(slot).holds_export)) {
    path_.resize(path_size);
    return in.skip_value();
  }
  if (!goes_down) {
    path_.resize(path_size);
    return walk_value(in, slot);
  }
  if (level == 1) path_.assign(name);
  path_.push_back('.');
  const bool fits = walk_object(in, level + 1);
  path_.resize(path_size);
  return fits;
}

// Whether the row wants a value of this name, be it only to find its time or its labels.
bool JsonDocument::is_read(Slot slot) const {
  if (slot == BatchAssembler::kNoSlot) return false;
  const NameRole& role = assembler_.role(slot);
  return role.is_field || role.has_meaning();
}

bool JsonDocument::walk_value(JsonReader& in, Slot slot) {
  switch (in.peek()) {
    case '"':
      return add_string(in, slot);
    case '[':
      return is_read(slot) ? add_array(in, slot) : in.skip_value();
    case '{':
      return add_text(in, slot);
    default: {
      const char* begin = in.position();
      ValueView value;
      if (!in.read_plain(value)) return false;
      if (!in.at_end()) value = with_marked_zero(value, slice(begin, in));
      row_.add_number(slot, value, slice(begin, in));
      return true;
    }
  }
}

bool JsonDocument::add_string(JsonReader& in, Slot slot) {
  JsonString string;
  if (!in.read_string(string)) return false;
  if (!is_read(slot)) return true;
  row_.add(slot, ValueView::string(unescaped(string)));
  return true;
}

// The JSON text of a value that is not taken apart.
bool JsonDocument::add_text(JsonReader& in, Slot slot) {
  const char* begin = in.position();
  if (!in.skip_value()) return false;
  row_.add_json(slot, slice(begin, in));
  return true;
}

// Reads up to the first element that is an array or object; then `is_flat` is false.
bool JsonDocument::read_elements(JsonReader& in, bool& is_flat) {
  elements_.clear();
  is_flat = true;
  const bool is_read = read_json_elements(in, [&] {
    ValueView value;
    JsonString string;
    is_flat = in.peek() != '{' && in.peek() != '[';
    if (in.peek() == '"') {
      if (!in.read_string(string)) return false;
      value = ValueView::string(unescaped(string));
    } else if (!is_flat || !in.read_plain(value)) {
      return false;
    }
    if (!value.is_null()) elements_.push_back(value);
    return true;
  });
  return is_read || !is_flat;
}

bool JsonDocument::add_array(JsonReader& in, Slot slot) {
  const char* begin = in.position();
  bool is_flat = true;
  if (!read_elements(in, is_flat)) return false;
  if (is_flat) {
    row_.add_list(slot, elements_);
    return true;
  }
  in.rewind(begin);
  return add_text(in, slot);
}

// --- Events inside ------------------------------------------------------------------------------

// The string that stands at `value`, if it is one.
std::string_view JsonDocument::string_at(const char* value) {
  if (value == nullptr || *value != '"') return {};
  JsonReader in({value, static_cast<std::size_t>(end_ - value)});
  JsonString string;
  return in.read_string(string) ? unescaped(string) : std::string_view();
}

// The journal writes texts with control characters, such as colours, as lists of their bytes.
std::string_view JsonDocument::journal_message() {
  const char* value = value_of(Holder::kJournalMessage);
  if (*value != '[') return string_at(value);
  JsonReader in({value, static_cast<std::size_t>(end_ - value)});
  bool is_flat = true;
  if (!read_elements(in, is_flat) || !is_flat) return {};
  char* const begin = assembler_.arena().allocate(elements_.size());
  char* out = begin;
  for (const ValueView byte : elements_) {
    if (byte.type() != Type::kInt || byte.as_int() < 0 || byte.as_int() > 255) return {};
    *out++ = static_cast<char>(byte.as_int());
  }
  const std::string_view text =
      without_terminal_escapes({begin, elements_.size()}, assembler_.arena());
  const Slot slot = assembler_.slot("MESSAGE");
  assembler_.attach(slot);
  if (assembler_.is_field(slot)) assembler_.set(slot, ValueView::string(text));
  return text;
}

bool JsonDocument::has_message(std::string_view text) {
  return !text.empty() && (string_at(value_of(Holder::kMessage)) == text ||
                           string_at(value_of(Holder::kMsg)) == text);
}

JsonString JsonDocument::message_without_level() {
  if (has_level()) return {};
  for (const Holder holder : NameRole::kMessages) {
    const char* const value = value_of(holder);
    if (value == nullptr) continue;
    JsonReader in({value, static_cast<std::size_t>(end_ - value)});
    JsonString string;
    return *value == '"' && in.read_string(string) ? string : JsonString();
  }
  return {};
}

JsonDocument::EventInside JsonDocument::shipped_line() {
  std::string_view text = string_at(value_of(Holder::kLog));
  const bool reads_message = assembler_.shipped_line() == ShippedLine::kLogOrMessage ||
                             value_of(Holder::kVectorMark) != nullptr;
  if (text.empty() && reads_message) text = string_at(value_of(Holder::kMessage));
  return {.text = text, .is_shipped_line = true};
}

JsonDocument::EventInside JsonDocument::event_inside(bool is_outermost) {
  EventInside inside = find_event_inside(is_outermost);
  inside.has_outer_level = has_level();
  return inside;
}

JsonDocument::EventInside JsonDocument::find_event_inside(bool is_outermost) {
  if (value_of(Holder::kLog) != nullptr && value_of(Holder::kStream) != nullptr) {
    return {.text = string_at(value_of(Holder::kLog)), .is_container_line = true};
  }
  if (value_of(Holder::kJournalMessage) != nullptr && value_of(Holder::kJournalTime) != nullptr) {
    return {.text = journal_message(), .is_journal_entry = true};
  }
  const bool is_shipped = is_outermost && assembler_.shipped_line() != ShippedLine::kNone;
  for (const Holder holder : {Holder::kLog, Holder::kMessage, Holder::kJournalMessage}) {
    const char* value = value_of(holder);
    if (value == nullptr || value[0] != '"' || value[1] != '{') continue;
    JsonReader in({value, static_cast<std::size_t>(end_ - value)});
    JsonString string;
    // The names of an object are in quotes, which are escaped here.
    if (in.read_string(string) && string.has_escapes)
      return {
          .text = unescaped(string),
          .is_shipped_line = is_shipped && assembler_.shipped_line() == ShippedLine::kLogOrMessage};
  }
  return is_shipped ? shipped_line() : EventInside{};
}

// --- Envelopes -----------------------------------------------------------------------------------

// False for any text that is not a valid envelope.
bool JsonDocument::read_envelope(std::string_view text) {
  envelope_ = {};
  std::string_view time;
  JsonReader in(text);
  in.skip_spaces();
  if (!in.take('{')) return false;
  do {
    JsonString name;
    if (!in.read_name(name) || !read_envelope_member(in, unescaped(name), time)) return false;
    in.skip_spaces();
  } while (in.take(','));
  if (!in.take('}')) return false;
  in.skip_spaces();
  // An event that is null or an array is an ordinary field of an ordinary document.
  if (!in.at_end() || envelope_.event.empty() || envelope_.event.front() == '[' ||
      envelope_.event.front() == 'n')
    return false;
  if (!time.empty()) envelope_.time_ns = parse_timestamp(time, defaults_);
  // `"time":"12ms"` and `"index":3` are an application's.
  const bool has_other_time = !time.empty() && !envelope_.time_ns;
  const bool has_other_index = !envelope_.index.empty() && envelope_.has_plain_index;
  return !envelope_.is_bare || !(has_other_time || has_other_index);
}

bool JsonDocument::read_envelope_member(JsonReader& in, std::string_view name,
                                        std::string_view& time) {
  const char* begin = in.position();
  if (name == "fields" || name == "sourcetype") envelope_.is_bare = false;
  if (name == "event" || name == "fields") {
    if (!in.skip_value()) return false;
    const std::string_view value = slice(begin, in);
    if (name == "event") {
      envelope_.event = value;
      return true;
    }
    envelope_.fields = value.front() == '{' ? value : std::string_view();
    return value.front() == '{' || value == "null";
  }
  std::string_view* const label = name == "time"         ? &time
                                  : name == "host"       ? &envelope_.host
                                  : name == "source"     ? &envelope_.source
                                  : name == "sourcetype" ? &envelope_.sourcetype
                                  : name == "index"      ? &envelope_.index
                                                         : nullptr;
  bool fits = false;
  if (label != nullptr) *label = label_of(in, fits);
  if (label == &time) envelope_.time_json = slice(begin, in);
  if (label == &envelope_.index && fits) envelope_.has_plain_index = *begin != '"';
  return fits;
}

// A scalar's text; null is absent. Arrays and objects are no labels.
std::string_view JsonDocument::label_of(JsonReader& in, bool& fits) {
  const char* begin = in.position();
  JsonString string;
  if (in.peek() == '"') {
    fits = in.read_string(string);
    if (!fits) return {};
    const std::string_view value = unescaped(string);
    return value.empty() ? std::string_view("") : value;
  }
  ValueView ignored;
  fits = in.peek() != '{' && in.peek() != '[' && in.read_plain(ignored);
  const std::string_view value = slice(begin, in);
  return value == "null" ? std::string_view() : value;
}

}  // namespace lynxdb::event
