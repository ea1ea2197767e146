#include "data/patterns/parts.h"

namespace lynxdb::patterns {
namespace {

constexpr Classes kLabel = kWord | kMinus;

// The number of runs of `shortest` to `longest` bytes that make up the text with a sign between
// each two. 0: it is something else.
std::size_t count_groups(std::string_view text, Classes bytes, std::size_t shortest,
                         std::size_t longest, Classes sign) {
  for (std::size_t at = 0, groups = 1;; ++at, ++groups) {
    const std::size_t length = run_length(text, at, bytes);
    at += length;
    if (length < shortest || length > longest) return 0;
    if (!is_at(text, at, sign)) return at == text.size() ? groups : 0;
  }
}

// Without the sign and the number that end it, if they do.
std::string_view without_port(std::string_view text, Classes sign) {
  std::size_t end = text.size();
  while (is_at(text, end - 1, kDigit)) --end;
  return end < text.size() && is_at(text, end - 1, sign) ? text.substr(0, end - 1) : text;
}

bool is_uuid(std::string_view text) {
  return text.size() == 36 && text[8] == '-' && text[13] == '-' && text[18] == '-' &&
         text[23] == '-' && count_groups(text, kHex, 4, 12, kMinus) == 5;
}

bool is_ipv6(std::string_view text) {
  const std::size_t groups = count_groups(text, kHex, 0, 4, kColon);
  return text.size() > 3 &&
         (groups == 8 || (groups >= 3 && groups < 8 && text.find("::") != kNowhere));
}

bool is_email(std::string_view text) {
  const std::size_t at = run_length(text, 0, kLabel | kDot | kPlus);
  return at > 0 && is_at(text, at, '@') &&
         count_groups(text.substr(at + 1), kLabel, 1, kNowhere, kDot) >= 2;
}

std::string last_label(std::string_view name) {
  std::string label(name.substr(name.rfind('.') + 1));
  for (char& c : label) c = has_any(class_of(c), kLetter) ? static_cast<char>(c | ' ') : c;
  return label;
}

bool is_top_domain(std::string_view label) {
  return is_among(label, {"com", "net", "org", "edu", "gov", "mil", "info", "biz", "io", "local",
                          "internal", "lan", "localdomain", "corp"});
}

bool is_host_name(std::string_view name) {
  const std::size_t labels = count_groups(name, kLabel, 1, kNowhere, kDot);
  if (labels < 2) return false;
  const std::string last = last_label(name);
  if (is_top_domain(last)) return true;
  if (labels == 2 || last.size() != 2 || !has_only(classes_of(last), kLetter)) return false;
  const std::string before = last_label(name.substr(0, name.size() - 3));
  return is_top_domain(before) || before == "co" || before == "ac" ||
         has_any(classes_of(name), kDigit);
}

std::string_view placeholder_of_address(std::string_view text, Classes classes) {
  if (has_only(classes, kDigit | kDot | kColon | kSlash) && text.size() >= 7 &&
      count_groups(without_port(text, kColon | kSlash), kDigit, 1, 3, kDot) == 4)
    return "<host>";
  if (has_only(classes, kHex | kMinus | kColon)) {
    if (is_uuid(text)) return "<uuid>";
    if (is_ipv6(text)) return "<host>";
    return count_groups(text, kHex, 2, 2, kColon | kMinus) >= 6 ? "<*>" : "";
  }
  if (has_any(classes, kAt)) return is_email(text) ? "<email>" : "";
  const bool may_be_name = has_any(classes, kLetter) && has_only(classes, kLabel | kDot | kColon);
  return may_be_name && is_host_name(without_port(text, kColon)) ? "<host>" : "";
}

// 1m2.5s
bool is_composed_duration(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    if (!is_at(text, at, kDigit)) return false;
    at += run_length(text, at, kDigit);
    if (is_at(text, at, '.') && is_at(text, at + 1, kDigit))
      at += 1 + run_length(text, at + 1, kDigit);
    const std::string_view unit = text.substr(at, run_length(text, at, ~kDigit));
    if (!is_among(unit, {"h", "m", "s", "ms", "us", "µs", "ns"})) return false;
    at += unit.size();
  }
  return true;
}

std::string_view placeholder_of_number(std::string_view text, Classes classes) {
  if (classes == kDigit) return "<*>";
  if (has_only(classes, kHex) && text.size() >= (has_any(classes, kDigit) ? 6U : 8U)) return "<*>";
  if (text.size() > 2 && (text.starts_with("0x") || text.starts_with("0X")) &&
      has_only(classes_of(text.substr(2)), kHex))
    return "<*>";
  std::size_t at = is_at(text, 0, kPlus | kMinus) ? 1 : 0;
  if (!is_at(text, at, kDigit)) return "";
  do at += 1 + run_length(text, at + 1, kDigit);
  while ((is_at(text, at, '.') || is_at(text, at, ',')) && is_at(text, at + 1, kDigit));
  const std::string_view unit = text.substr(at);
  if (unit.empty()) return "<*>";
  if (unit == "%") return "<*>%";
  if (is_among(unit, {"k", "K", "M", "G", "T"})) return "<size>";
  if (is_among(unit, {"m", "h", "d"}) || is_composed_duration(text)) return "<duration>";
  return placeholder_of_unit(unit);
}

// Where the value begins in a name with digits: blk_-17, core12.gz. kNowhere: ssh2 is a word.
std::size_t start_of_id(std::string_view text) {
  constexpr Classes kJoints = kUnderscore | kDot | kMinus;
  const std::size_t digit = run_length(text, 0, ~kDigit);
  if (is_at(text, 0, kLetter) && !has_any(classes_of(text.substr(digit + 1)), kDigit))
    return kNowhere;
  if (const std::size_t joint = text.find_last_of("_.-", digit); joint != kNowhere)
    return text[joint] == '-' && is_at(text, joint - 1, kUnderscore | kMinus) ? joint : joint + 1;
  std::size_t changes = 0;
  for (std::size_t at = 1; is_at(text, at, ~kJoints); ++at)
    changes += is_at(text, at, kDigit) != is_at(text, at - 1, kDigit) ? 1 : 0;
  return changes >= 3 ? 0 : digit;
}

bool is_path(std::string_view text) {
  const auto has_two = [&](char c) {
    return text.find(c) != kNowhere && text.find(c, text.find(c) + 1) != kNowhere;
  };
  if (has_two('/')) return true;
  return text[0] != '/' && (has_two('\\') || text.starts_with("./") || text.starts_with("~/"));
}

void mask_pieces(std::string_view text, Classes sign, Masking& out) {
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view piece = text.substr(at, run_length(text, at, ~sign));
    mask_part(piece, classes_of(piece), out);
    at += piece.size() + 1;
  }
}

}  // namespace

Masking::Masking(std::string_view text, std::string& buffer) : rest_(text) {
  constexpr std::size_t kGrowthMax = 5;  // From 1s to <duration>.
  if (buffer.size() < kGrowthMax * text.size()) buffer.resize(kGrowthMax * text.size());
  begin_ = end_ = buffer.data();
}

std::string_view placeholder_of_unit(std::string_view unit) {
  if (is_among(unit, {"B", "kB", "KB", "MB", "GB", "TB", "KiB", "MiB", "GiB", "TiB", "bytes"}))
    return "<size>";
  return is_among(unit, {"ns", "us", "µs", "ms", "s", "sec", "secs", "second", "seconds", "min",
                         "mins", "minute", "minutes", "hour", "hours"})
             ? "<duration>"
             : "";
}

void mask_part(std::string_view part, Classes classes, Masking& out) {
  if (is_at(part, part.size() - 1, kDot | kMark | kColon))
    classes = classes_of(part = without_last(part, ".!?:"));
  if (part.empty()) return;
  if (has_any(classes, kDot | kMinus | kColon))
    if (const auto address = placeholder_of_address(part, classes); !address.empty())
      return out.replace(part, address);
  if (has_any(classes, kSlash | kBackslash) && is_path(part)) return out.replace(part, "<path>");
  for (const Classes sign : {kSlash, kColon, kAt, kHash})
    if (has_any(classes, sign)) return mask_pieces(part, sign, out);
  if (const auto number = placeholder_of_number(part, classes); !number.empty())
    return out.replace(part, number);
  const std::size_t id = has_any(classes, kDigit) ? start_of_id(part) : kNowhere;
  if (id != kNowhere) out.replace(part.substr(id), "<*>");
}

}  // namespace lynxdb::patterns
