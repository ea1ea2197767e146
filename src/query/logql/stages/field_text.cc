#include "query/logql/stages/field_text.h"

#include <algorithm>
#include <array>

#include <ranges>
#include "data/event/parse/json_escapes.h"
#include "data/event/parse/json_reader.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::logql::stages {
namespace {

constexpr std::string_view kReplacementCharacter = "\xef\xbf\xbd";

constexpr auto kIsNameByte = [] {
  std::array<bool, 256> table{};
  for (std::size_t c = 0; c < 128; ++c)
    table[c] = c == '_' || base::is_alphanumeric(static_cast<char>(c));
  return table;
}();

bool is_name_byte(char c) { return kIsNameByte[static_cast<unsigned char>(c)]; }

bool is_clean_text(std::string_view text) {
  unsigned char all_bits = 0;
  for (const char c : text) all_bits |= static_cast<unsigned char>(c);
  return all_bits < 0x80 ||
         (base::is_utf8(text) && text.find(kReplacementCharacter) == std::string_view::npos);
}

std::string_view with_spaces_for_invalid(std::string_view text, event::Arena& arena) {
  const std::string valid = event::with_valid_utf8(text);
  char* const begin = arena.allocate(valid.size());
  char* out = begin;
  for (std::string_view rest = valid; !rest.empty();) {
    const bool is_replaced = rest.starts_with(kReplacementCharacter);
    *out++ = is_replaced ? ' ' : rest.front();
    rest.remove_prefix(is_replaced ? kReplacementCharacter.size() : 1);
  }
  return {begin, out};
}

}  // namespace

bool has_valid_escapes(std::string_view text, bool allows_apostrophe) {
  for (std::size_t at = text.find('\\'); at != std::string_view::npos;
       at = text.find('\\', at + 2)) {
    if (event::json_escape_length(text.data() + at, text.data() + text.size()) == 0 &&
        !(allows_apostrophe && text.substr(at).starts_with("\\'")))
      return false;
  }
  return true;
}

std::string_view field_value(const RawText& raw, event::Arena& arena) {
  if (raw.has_escapes && !has_valid_escapes(raw.text, true)) return {};
  const std::string_view text = raw.has_escapes ? event::unescaped_copy(raw.text, arena) : raw.text;
  return is_clean_text(text) ? text : with_spaces_for_invalid(text, arena);
}

bool is_label_name(std::string_view text) {
  return !text.empty() && !base::is_digit(text.front()) && std::ranges::all_of(text, is_name_byte);
}

void append_label_name(std::string_view key, std::string& name) {
  key = base::trim(key);
  if (name.empty() && !key.empty() && base::is_digit(key.front())) name += '_';
  const std::size_t start = name.size();
  name += key;
  std::size_t size = start;
  for (std::size_t i = start; i < name.size(); ++i)
    if (!base::is_continuation(name[i])) name[size++] = is_name_byte(name[i]) ? name[i] : '_';
  name.resize(size);
}

bool WantedFields::Field::matters(LineState& state) const {
  if (state.is_reserved(name)) return is_read_with_suffix;
  const Label* const label = state.find(name);
  return is_read && (label == nullptr || label->is_derived || label->kind != LabelClass::kMetadata);
}

WantedFields::WantedFields(Needs& needs) : is_all_(!needs.labels) {
  // Other bytes than letters and digits are changed or trimmed, so they say nothing.
  for (std::size_t c = 0; c < last_bytes_.size(); ++c)
    last_bytes_[c] = is_all_ || !base::is_alphanumeric(static_cast<char>(c));
  if (is_all_) {
    needs.clashes.reset();
    return;
  }
  const auto field_named = [&](std::string_view name) -> Field& {
    needs.claim_field(name);
    if (!name.empty()) last_bytes_.set(static_cast<unsigned char>(name.back()));
    const auto found = std::ranges::find(fields_, name, &Field::name);
    return found != fields_.end() ? *found : fields_.emplace_back(Field{std::string(name)});
  };
  for (const std::string_view name : *needs.labels) {
    if (!is_error_label(name)) field_named(name).is_read = true;
    if (name.size() > event::kOverriddenMetadataSuffix.size() &&
        name.ends_with(event::kOverriddenMetadataSuffix))
      field_named(name.substr(0, name.size() - event::kOverriddenMetadataSuffix.size()))
          .is_read_with_suffix = true;
  }
}

bool WantedFields::any_matters(LineState& state) const {
  return is_all_ ||
         std::ranges::any_of(fields_, [&](const Field& field) { return field.matters(state); });
}

std::vector<std::string> WantedFields::names() const {
  return fields_ | std::views::transform(&Field::name) | std::ranges::to<std::vector>();
}

void WantedFields::read_as(event::LineSyntax syntax, Needs& needs) {
  first_stored_ = needs.read_line_fields(syntax, names());
  // Two fields can compete for a name with the suffix, and then their order decides.
  needs.line = needs.line || is_all_ || std::ranges::any_of(fields_, &Field::is_read_with_suffix);
}

bool WantedFields::set_stored(LineState& state) const {
  for (std::size_t i = 0; i < fields_.size(); ++i)
    if (const auto& value = state.entry.line_fields[first_stored_ + i])
      state.set_field(fields_[i].name, *value);
  return state.entry.line_fields[first_stored_ - 1].has_value();
}

std::string_view WantedFields::keep(std::string_view name, const LineState& state) const {
  if (is_all_) return base::lies_within(name, state.entry.line) ? name : state.arena.copy(name);
  for (const Field& field : fields_)
    if (field.name == name) return field.name;
  return {};
}

}  // namespace lynxdb::logql::stages
