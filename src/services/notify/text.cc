#include "services/notify/text.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include "data/event/value.h"
#include "platform/base/utf8.h"
#include "query/output/utf8.h"

namespace lynxdb::notify {

std::string clipped(std::string_view text, std::size_t bytes_max) {
  constexpr std::string_view kEllipsis = "…";
  std::string repaired;
  // Repairing never shortens text, so the extra byte is enough to notice an overflow.
  std::string valid(output::as_valid_utf8(text.substr(0, bytes_max + 1), repaired));
  if (valid.size() <= bytes_max) return valid;
  std::size_t end = bytes_max - kEllipsis.size();
  while (end > 0 && base::is_continuation(valid[end])) --end;
  valid.resize(end);
  return valid.append(kEllipsis);
}

std::string readable(std::string_view text, std::size_t bytes_max) {
  std::string result = absl::StrReplaceAll(clipped(text, bytes_max), {{"\r\n", "\n"}});
  for (char& c : result)
    if ((static_cast<unsigned char>(c) < ' ' && c != '\n' && c != '\t') || c == '\x7f') c = ' ';
  return result;
}

std::string one_line(std::string_view text, std::size_t bytes_max) {
  return absl::StrReplaceAll(
      readable(text, bytes_max),
      {{"\n", " "}, {"\t", " "}, {"\xc2\x85", " "}, {"\xe2\x80\xa8", " "}, {"\xe2\x80\xa9", " "}});
}

std::string stable_hash(std::string_view bytes) {
  std::uint64_t hash = 0xcbf29ce484222325ULL;  // FNV-1a
  for (const char c : bytes) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
  return absl::StrCat(absl::Hex(hash, absl::kZeroPad16));
}

std::string time_text(std::int64_t ns) { return event::text(event::ValueView::timestamp(ns)); }

std::string value_text(double value) { return event::text(event::ValueView::floating(value)); }

}  // namespace lynxdb::notify
