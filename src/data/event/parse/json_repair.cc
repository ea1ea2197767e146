#include "data/event/parse/json_repair.h"

#include <simdjson.h>

#include <algorithm>
#include <array>

#include "data/event/parse/json_escapes.h"
#include "data/event/parse/json_reader.h"
#include "platform/base/ascii.h"
#include "platform/base/hex.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

const char* skip_spaces(const char* p, const char* end) {
  while (p != end && base::is_space(*p)) ++p;
  return p;
}

bool is_one_of(char c, std::string_view chars) { return chars.find(c) != std::string_view::npos; }

// The byte of `\xHH` at the beginning of `text`, or -1.
int hex_byte(std::string_view text) {
  return text.starts_with("\\x") ? base::leading_hex<2>(text.substr(2)) : -1;
}

// The length of the escape at the beginning of `text`, 0 when neither JSON nor a web server writes
// it.
std::size_t known_escape(std::string_view text) {
  if (text.starts_with("\\x")) return hex_byte(text) < 0 ? 0 : 4;
  return text.starts_with("\\'") ? 2 : json_escape_length(text.data(), text.data() + text.size());
}

// One that knows no escapes wrote `C:\temp\data`: there \t is no tab either.
bool has_unknown_escape(std::string_view text) {
  for (std::size_t i = text.find('\\'); i != std::string_view::npos; i = text.find('\\', i)) {
    const std::size_t length = known_escape(text.substr(i));
    if (length == 0) return true;
    i += length;
  }
  return false;
}

bool ends_bare(char c) { return static_cast<unsigned char>(c) <= ' ' || is_one_of(c, ",{}[]\""); }

bool is_any_of(std::string_view word, std::initializer_list<std::string_view> lower_case_words) {
  return std::ranges::any_of(lower_case_words, [&](std::string_view known) {
    return base::equal_ignoring_case(word, known);
  });
}

// What programs write for a value that there is not.
bool means_nothing(std::string_view word) {
  if (word == "-") return true;
  if (word.starts_with('-') || word.starts_with('+')) word.remove_prefix(1);
  return is_any_of(word, {"nan", "infinity", "inf", "null", "none", "nil", "undefined"});
}

bool is_strict(std::string_view word) {
  JsonReader in(word);
  ValueView ignored;
  return in.read_plain(ignored) && in.at_end();
}

}  // namespace

std::string_view JsonRepair::repaired(std::string_view text) {
  for (const Quotes quotes : {Quotes::kEscaped, Quotes::kByContext}) {
    if (!rewrite(text, quotes)) continue;
    JsonReader in(out_);
    if (in.skip_value() && in.at_end()) return out_;
  }
  return {};
}

// Only what stands between tokens is mended here: whether they are in order is for the reader.
bool JsonRepair::rewrite(std::string_view text, Quotes quotes) {
  end_ = text.data() + text.size();
  p_ = skip_spaces(text.data(), end_);
  if (p_ == end_ || *p_ != '{') return false;
  open_ = '{';
  out_ = '{';
  ++p_;
  while (!open_.empty()) {
    p_ = skip_spaces(p_, end_);
    if (p_ == end_ || !put_token(quotes)) return false;
  }
  // An object may be a line of an array.
  p_ = skip_spaces(p_, end_);
  if (p_ != end_ && *p_ == ',') p_ = skip_spaces(p_ + 1, end_);
  return p_ == end_;
}

bool JsonRepair::put_token(Quotes quotes) {
  switch (*p_) {
    case '{':
    case '[':
      open_ += *p_;
      out_ += *p_++;
      return true;
    case '}':
    case ']':
      return close();
    case ',':
      return put_comma();
    case ':':
      out_ += *p_++;
      return true;
    case '"':
    case '\'':
      return put_string(quotes);
    default:
      return put_bare();
  }
}

bool JsonRepair::put_comma() {
  if (out_.back() == ':') out_ += "null";
  if (is_one_of(out_.back(), "{[,")) return false;
  out_ += *p_++;
  return true;
}

bool JsonRepair::close() {
  if (out_.back() == ':') out_ += "null";
  if (out_.back() == ',') out_.pop_back();
  open_.pop_back();
  out_ += *p_++;
  return true;
}

bool JsonRepair::put_string(Quotes quotes) {
  const char quote = *p_;
  const char* const begin = p_ + 1;
  const char* const end = string_end(begin, quote, quotes);
  if (end == nullptr) return false;
  p_ = end + 1;
  out_ += '"';
  put_content({begin, static_cast<std::size_t>(end - begin)}, quote);
  out_ += '"';
  return true;
}

const char* JsonRepair::string_end(const char* p, char quote, Quotes quotes) const {
  const bool by_context = quotes == Quotes::kByContext;
  for (; p != end_; ++p) {
    if (*p == quote && (!by_context || goes_on_at(p + 1, quote))) return p;
    if (*p != '\\' || p + 1 == end_) continue;
    if (!by_context || p[1] != quote || !goes_on_at(p + 2, quote)) ++p;
  }
  return nullptr;
}

// Whether a string that ended before `p` is followed by what must follow it.
bool JsonRepair::goes_on_at(const char* p, char quote) const {
  p = skip_spaces(p, end_);
  if (p == end_) return false;
  if (at_name()) return *p == ':';
  const bool in_object = open_.back() == '{';
  if (*p == (in_object ? '}' : ']')) return true;
  if (*p != ',') return false;
  p = skip_spaces(p + 1, end_);
  return p != end_ && (!in_object || *p == quote || *p == '}');
}

void JsonRepair::put_content(std::string_view text, char quote) {
  const bool as_written = has_unknown_escape(text);
  while (!text.empty()) {
    std::size_t taken = 1;
    if (text[0] != '\\') {
      put_char(text[0]);
    } else if (!as_written) {
      taken = put_escape(text);
    } else if (text.size() > 1 && text[1] == quote) {
      put_char(quote);
      taken = 2;
    } else {
      put_char('\\');
    }
    text.remove_prefix(taken);
  }
}

// These give how many bytes of `escape`, which begins with a known one, they took.
std::size_t JsonRepair::put_escape(std::string_view escape) {
  if (escape[1] == 'x') return put_hex(escape);
  const std::size_t length = known_escape(escape);
  if (escape[1] == '\'')
    put_char('\'');
  else
    out_ += escape.substr(0, length);
  return length;
}

// A character beyond ASCII is several escapes; what is none in UTF-8 stays as it is written.
std::size_t JsonRepair::put_hex(std::string_view escape) {
  std::array<char, 4> bytes{};
  for (std::size_t size = 0; size < bytes.size();) {
    const int byte = hex_byte(escape.substr(std::min(4 * size, escape.size())));
    if (byte < 0) break;
    bytes[size++] = static_cast<char>(byte);
    if (!simdjson::validate_utf8(bytes.data(), size)) continue;
    if (size == 1)
      put_char(bytes[0]);
    else
      out_.append(bytes.data(), size);
    return 4 * size;
  }
  put_char('\\');
  return 1;
}

void JsonRepair::put_char(char c) {
  constexpr std::string_view kHex = "0123456789abcdef";
  const auto byte = static_cast<unsigned char>(c);
  if (byte < 0x20) {
    out_ += "\\u00";
    out_ += kHex[byte >> 4U];
    out_ += kHex[byte & 15U];
    return;
  }
  if (c == '"' || c == '\\') out_ += '\\';
  out_ += c;
}

// A value without quotes.
bool JsonRepair::put_bare() {
  const char* const begin = p_;
  while (p_ != end_ && !ends_bare(*p_)) ++p_;
  const std::string_view word(begin, static_cast<std::size_t>(p_ - begin));
  // Two words must not become one: `1 2` is not 12.
  if (word.empty() || at_name() || !is_one_of(out_.back(), ":,[")) return false;
  if (is_strict(word))
    out_ += word;
  else if (means_nothing(word))
    out_ += "null";
  else if (is_any_of(word, {"true", "false"}))
    out_ += word.size() == 4 ? "true" : "false";
  else
    append_json_string(word, out_);
  return true;
}

}  // namespace lynxdb::event
