#include "query/logql/templates/format.h"

#include <fmt/format.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include <absl/strings/ascii.h>
#include "platform/base/ascii.h"
#include "platform/base/hex.h"
#include "platform/base/text.h"
#include "platform/base/utf8_encoding.h"
#include "query/logql/templates/time_layout.h"

namespace lynxdb::logql::templates {
namespace {

struct Verb {
  std::string_view letter = "v";
  bool has_plus = false;
  bool has_minus = false;
  bool has_sharp = false;
  bool has_space = false;
  bool has_zero = false;
  std::size_t width = 0;
  std::optional<std::size_t> precision{};

  bool is_any_of(std::string_view letters) const {
    return letters.find(letter[0]) != std::string_view::npos;
  }
  bool pads_with_zeros() const { return has_zero && !has_minus; }
  std::string sign(bool is_negative) const {
    if (is_negative) return "-";
    return has_plus && letter != "v" ? "+" : has_space ? " " : "";
  }
};

bool is_printable(std::int32_t code) {
  const utf8proc_category_t category = utf8proc_category(code);
  return code == ' ' || (category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_SO);
}

std::string go_quoted(std::string_view text, char quote, bool is_ascii_only) {
  std::string out(1, quote);
  while (!text.empty()) {
    const Rune rune = first_rune(text);
    const std::size_t escape = std::string_view("\a\b\f\n\r\t\v\\").find(text[0]);
    if (text[0] == quote)
      out += {'\\', quote};
    else if (escape != std::string_view::npos)
      out += {'\\', "abfnrtv\\"[escape]};
    else if (rune.is_malformed() || rune.code < ' ' || rune.code == 0x7f)
      out += "\\x" + base::to_hex(text.substr(0, 1));
    else if (rune.code < 0x80 || (!is_ascii_only && is_printable(rune.code)))
      out += text.substr(0, rune.bytes);
    else
      out += rune.code < 0x10000 ? fmt::format("\\u{:04x}", rune.code)
                                 : fmt::format("\\U{:08x}", rune.code);
    text.remove_prefix(rune.bytes);
  }
  return out + quote;
}

std::string hex_bytes(std::string_view text, const Verb& verb) {
  std::string out;
  for (const char byte : text.substr(0, verb.precision.value_or(text.size()))) {
    const bool starts_group = out.empty() || verb.has_space;
    if (starts_group && !out.empty()) out += ' ';
    if (starts_group && verb.has_sharp) out += "0x";
    out += base::to_hex({&byte, 1});
  }
  return verb.letter == "X" ? absl::AsciiStrToUpper(out) : out;
}

std::string character_text(std::int64_t code) {
  const bool is_valid = code >= 0 && code <= 0x10ffff && (code < 0xd800 || code > 0xdfff);
  std::string text;
  base::append_utf8(is_valid ? static_cast<std::uint32_t>(code) : 0xfffd, text);
  return text;
}

std::string integer_text(std::int64_t value, const Verb& verb) {
  const auto bits = static_cast<std::uint64_t>(value);
  const int radix = verb.is_any_of("xX")   ? 16
                    : verb.is_any_of("oO") ? 8
                    : verb.letter == "b"   ? 2
                                           : 10;
  std::array<char, 64> buffer{};
  std::string digits(buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(),
                                                  value < 0 ? 0 - bits : bits, radix)
                                        .ptr);
  if (value == 0 && verb.precision == 0U) return {};
  const std::string sign = verb.sign(value < 0);
  const std::size_t filled =
      verb.pads_with_zeros() && verb.width > 0 ? verb.width - sign.size() : 0;
  digits.insert(0, std::max(verb.precision.value_or(filled), digits.size()) - digits.size(), '0');
  if (verb.has_sharp && radix == 8 && digits[0] != '0') digits.insert(0, "0");
  if (verb.has_sharp && (radix == 2 || radix == 16)) digits.insert(0, radix == 2 ? "0b" : "0x");
  if (verb.letter == "O") digits.insert(0, "0o");
  return sign + (verb.letter == "X" ? absl::AsciiStrToUpper(digits) : digits);
}

// Without a precision, the shortest digits that read back.
std::string float_digits(double value, std::chars_format format,
                         std::optional<std::size_t> precision) {
  std::string text(precision.value_or(0) + 330, '\0');
  char* const last = text.data() + text.size();
  const auto written =
      precision ? std::to_chars(text.data(), last, value, format, static_cast<int>(*precision))
                : std::to_chars(text.data(), last, value, format);
  text.resize(static_cast<std::size_t>(written.ptr - text.data()));
  return text;
}

std::string magnitude_text(double value, const Verb& verb) {
  using enum std::chars_format;
  if (verb.is_any_of("fF")) return float_digits(value, fixed, verb.precision.value_or(6));
  if (verb.is_any_of("eE")) return float_digits(value, scientific, verb.precision.value_or(6));
  if (verb.precision) return float_digits(value, general, verb.precision);
  return float_digits(value, value != 0 && (value < 1e-4 || value >= 1e6) ? scientific : fixed,
                      std::nullopt);
}

std::string float_text(double value, const Verb& verb) {
  if (std::isnan(value)) return verb.sign(false) + "NaN";
  std::string sign = verb.sign(std::signbit(value));
  if (std::isinf(value)) return (sign.empty() ? "+" : sign) + "Inf";
  const std::string digits = magnitude_text(std::abs(value), verb);
  if (verb.pads_with_zeros() && verb.width > sign.size() + digits.size())
    sign.resize(verb.width - digits.size(), '0');
  return sign + (verb.is_any_of("EG") ? absl::AsciiStrToUpper(digits) : digits);
}

// Appends values under one verb. Lists and maps apply it to their elements.
class ValueWriter {
 public:
  ValueWriter(const Verb& verb, Scratch& scratch, std::string& out)
      : verb_(verb), scratch_(scratch), out_(out) {}

  Result<> write(const Value& value) {
    TRY(scratch_.spend(kStepWork + verb_.precision.value_or(0)));
    if (verb_.letter == "T") return (*this)(type_name(value), "T");
    if (verb_.letter == "p" || (verb_.letter == "v" && verb_.has_sharp)) return unsupported(value);
    return std::visit(*this, value);
  }

  Result<> operator()(Nil /*nil*/) {
    return verb_.letter == "v" ? padded("<nil>") : append(fmt::format("%!{}(<nil>)", verb_.letter));
  }
  Result<> operator()(bool flag) {
    return verb_.is_any_of("vt") ? padded(flag ? "true" : "false") : wrong_verb(Value{flag});
  }
  Result<> operator()(Integer integer) {
    if (verb_.is_any_of("vdboOxX")) return padded(integer_text(integer.value, verb_), false);
    if (verb_.letter == "c") return padded(character_text(integer.value));
    if (verb_.letter == "q")
      return padded(go_quoted(character_text(integer.value), '\'', verb_.has_plus));
    if (verb_.letter != "U") return wrong_verb(integer);
    if (verb_.has_sharp || verb_.precision) return unsupported(integer);
    return padded(fmt::format("U+{:04X}", static_cast<std::uint64_t>(integer.value)), false);
  }
  Result<> operator()(double number) {
    if (verb_.has_sharp || verb_.is_any_of("bxX")) return unsupported(number);
    return verb_.is_any_of("veEfFgG") ? padded(float_text(number, verb_), false)
                                      : wrong_verb(number);
  }
  Result<> operator()(std::string_view text, std::string_view plain_verbs = "vs") {
    if (verb_.is_any_of("xX")) return padded(hex_bytes(text, verb_));
    const std::string_view shown = verb_.precision ? first_runes(text, *verb_.precision) : text;
    if (verb_.is_any_of(plain_verbs)) return padded(shown);
    if (verb_.letter != "q") return wrong_verb(text);
    return verb_.has_sharp ? unsupported(text) : padded(go_quoted(shown, '"', verb_.has_plus));
  }
  Result<> operator()(const Time& time) {
    if (!verb_.is_any_of("vsqxX")) return unsupported(time);
    const std::string text = format_time("2006-01-02 15:04:05.999999999 -0700 MST", time);
    return (*this)(std::string_view(text));
  }
  Result<> operator()(const List* list) {
    out_ += '[';
    for (const Value& item : list->items) {
      if (&item != list->items.data()) out_ += ' ';
      TRY(element(item));
    }
    return append("]");
  }
  Result<> operator()(const Map* map) {
    out_ += "map[";
    bool is_first = true;
    for (const auto& [key, member] : map->members) {
      if (!std::exchange(is_first, false)) out_ += ' ';
      TRY(element(key));
      out_ += ':';
      TRY(element(member));
    }
    return append("]");
  }

 private:
  Result<> element(const Value& value) {
    return std::holds_alternative<Nil>(value) ? append("<nil>") : write(value);
  }

  Result<> append(std::string_view text) {
    TRY(Scratch::check_size(out_.size() + text.size()));
    out_ += text;
    return scratch_.spend(text.size());
  }

  Result<> padded(std::string_view text, bool may_use_zeros = true) {
    const std::size_t length = verb_.width == 0 ? 0 : count_runes(text);
    if (length >= verb_.width) return append(text);
    const std::string padding(verb_.width - length,
                              may_use_zeros && verb_.pads_with_zeros() ? '0' : ' ');
    TRY(append(verb_.has_minus ? text : std::string_view(padding)));
    return append(verb_.has_minus ? std::string_view(padding) : text);
  }

  Result<> wrong_verb(const Value& value) {
    TRY(append(fmt::format("%!{}({}=", verb_.letter, type_name(value))));
    Verb plain = verb_;
    plain.letter = std::holds_alternative<double>(value)    ? "g"
                   : std::holds_alternative<Integer>(value) ? "d"
                                                            : "v";
    plain.has_sharp = false;
    TRY(ValueWriter(plain, scratch_, out_).write(value));
    return append(")");
  }

  Error unsupported(const Value& value) const {
    return render_error(fmt::format("%{}{} is not supported for {}", verb_.has_sharp ? "#" : "",
                                    verb_.letter, type_name(value)));
  }

  const Verb& verb_;
  Scratch& scratch_;
  std::string& out_;
};

// One run of Sprintf.
class FormatReader {
 public:
  FormatReader(std::string_view format, std::span<const Value> values, Scratch& scratch)
      : rest_(format), values_(values), scratch_(scratch) {}

  Result<std::string> run() && {
    for (std::size_t at = 0; (at = rest_.find('%')) != std::string_view::npos;) {
      out_ += rest_.substr(0, at);
      rest_.remove_prefix(at + 1);
      TRY(scratch_.spend(kStepWork));
      TRY(write(TRY(read_verb())));
    }
    out_ += rest_;
    if (!is_reordered_ && next_ < values_.size()) TRY(write_extra_values());
    return std::move(out_);
  }

 private:
  bool take(char c) { return base::take_prefix(rest_, {&c, 1}); }

  Result<std::size_t> read_digits() {
    std::size_t number = 0;
    for (; !rest_.empty() && base::is_digit(rest_[0]); rest_.remove_prefix(1)) {
      number = number * 10 + static_cast<std::size_t>(rest_[0] - '0');
      TRY(Scratch::check_size(number));
    }
    return number;
  }

  // `[2]` selects the next argument.
  Result<> read_position() {
    if (!take('[')) return {};
    const std::size_t position = TRY(read_digits());
    if (!take(']') || position == 0 || position > values_.size())
      return render_error("bad argument index");
    next_ = position - 1;
    is_reordered_ = true;
    return {};
  }

  Result<std::int64_t> read_size() {
    TRY(read_position());
    if (!take('*')) return static_cast<std::int64_t>(TRY(read_digits()));
    const auto* size = next_ < values_.size() ? std::get_if<Integer>(&values_[next_++]) : nullptr;
    if (size == nullptr || size->value < -1'000'000 || size->value > 1'000'000)
      return render_error("`*` needs an integer of at most 1000000");
    return size->value;
  }

  Result<Verb> read_verb() {
    const std::string_view flags = rest_.substr(0, rest_.find_first_not_of("+-# 0"));
    const auto has = [&](char flag) { return flags.find(flag) != std::string_view::npos; };
    rest_.remove_prefix(flags.size());
    const std::int64_t width = TRY(read_size());
    Verb verb{"",
              has('+'),
              has('-') || width < 0,
              has('#'),
              has(' '),
              has('0'),
              static_cast<std::size_t>(std::abs(width))};
    if (rest_.size() > 1 && take('.')) {
      if (const std::int64_t precision = TRY(read_size()); precision >= 0)
        verb.precision = static_cast<std::size_t>(precision);
    }
    TRY(read_position());
    verb.letter = first_runes(rest_, 1);
    rest_.remove_prefix(verb.letter.size());
    return verb;
  }

  Result<> write(const Verb& verb) {
    if (verb.letter.empty())
      out_ += "%!(NOVERB)";
    else if (verb.letter == "%")
      out_ += '%';
    else if (next_ >= values_.size())
      out_ += fmt::format("%!{}(MISSING)", verb.letter);
    else
      return ValueWriter(verb, scratch_, out_).write(values_[next_++]);
    return {};
  }

  Result<> write_extra_values() {
    std::string_view separator = "%!(EXTRA ";
    for (const Value& value : values_.subspan(next_)) {
      out_ += std::exchange(separator, ", ");
      if (!std::holds_alternative<Nil>(value)) out_ += fmt::format("{}=", type_name(value));
      TRY(append_value(value, scratch_, out_));
    }
    out_ += ')';
    return {};
  }

  std::string_view rest_;
  std::span<const Value> values_;
  Scratch& scratch_;
  std::string out_;
  std::size_t next_ = 0;
  bool is_reordered_ = false;
};

}  // namespace

Result<> append_value(const Value& value, Scratch& scratch, std::string& out) {
  return ValueWriter(Verb{}, scratch, out).write(value);
}

Result<std::string> format_values(std::string_view format, std::span<const Value> values,
                                  Scratch& scratch) {
  return FormatReader(format, values, scratch).run();
}

}  // namespace lynxdb::logql::templates
