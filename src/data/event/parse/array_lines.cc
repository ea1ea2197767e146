#include "data/event/parse/array_lines.h"

#include "data/event/json_spacing.h"
#include "platform/base/utf8.h"

namespace lynxdb::event {
namespace {

bool is_punctuation(char c) { return is_json_punctuation(c) || c == '"'; }

}  // namespace

bool ArrayLines::may_begin_with(std::string_view start) {
  if (start.starts_with(base::kByteOrderMark)) start.remove_prefix(base::kByteOrderMark.size());
  for (const char c : start) {
    if (!is_token_space(c)) return c == '[';
  }
  return true;
}

void ArrayLines::take(std::string_view piece, std::string& out) {
  const char* p = piece.data();
  const char* const end = p + piece.size();
  while (p != end) {
    switch (place_) {
      case Place::kBefore:
        look_for_array(*p++, out);
        break;
      case Place::kOpened:
        look_for_object(*p++, out);
        break;
      case Place::kArray:
        take_token(*p++, out);
        break;
      case Place::kString:
        p = take_string(p, end, out);
        break;
      case Place::kLines:
        out.append(p, end);
        return;
    }
  }
}

void ArrayLines::end(std::string& out) {
  if (place_ == Place::kOpened) out += "[\n";
  if (place_ != Place::kArray && place_ != Place::kString) return;
  if (last_ == '\0') append('[', out);
  end_line(out);
}

void ArrayLines::look_for_array(char c, std::string& out) {
  if (is_token_space(c)) return;
  if (c == '[') {
    place_ = Place::kOpened;
    is_behind_line_end_ = false;
    return;
  }
  if (mark_bytes_ < base::kByteOrderMark.size() && c == base::kByteOrderMark[mark_bytes_]) {
    ++mark_bytes_;
    return;
  }
  if (mark_bytes_ < base::kByteOrderMark.size()) out += base::kByteOrderMark.substr(0, mark_bytes_);
  out += c;
  place_ = Place::kLines;
}

void ArrayLines::look_for_object(char c, std::string& out) {
  if (is_token_space(c)) {
    is_behind_line_end_ = is_behind_line_end_ || c == '\n';
    return;
  }
  if (c == '{' || c == ']') {
    place_ = Place::kArray;
    return take_token(c, out);
  }
  out += is_behind_line_end_ ? "[\n" : "[";
  out += c;
  place_ = Place::kLines;
}

void ArrayLines::take_token(char c, std::string& out) {
  if (is_token_space(c)) {
    is_behind_space_ = true;
    return;
  }
  if (depth_ == 0 && (c == ',' || c == ']' || c == '{')) {
    end_line(out);
    if (c == ']') place_ = Place::kBefore;
    if (c != '{') return;
  }
  append(c, out);
  if (c == '"') place_ = Place::kString;
  if (c == '{' || c == '[') ++depth_;
  // A bracket too many is a mistake of this element alone.
  if ((c != '}' && c != ']') || depth_ == 0) return;
  --depth_;
  if (depth_ == 0) end_line(out);
}

// Words that only a space kept apart must not become one: that would mend what is no JSON.
void ArrayLines::append(char c, std::string& out) {
  if (is_behind_space_ && last_ != '\0' && !is_punctuation(last_) && !is_punctuation(c)) out += ' ';
  is_behind_space_ = false;
  last_ = c;
  out += c;
}

void ArrayLines::end_line(std::string& out) {
  if (last_ != '\0') out += '\n';
  last_ = '\0';
  depth_ = 0;
}

const char* ArrayLines::take_string(const char* p, const char* end, std::string& out) {
  const char* const begin = p;
  for (; p != end && *p != '\n'; ++p) {
    if (is_escaped_) {
      is_escaped_ = false;
    } else if (*p == '\\') {
      is_escaped_ = true;
    } else if (*p == '"') {
      out.append(begin, ++p);
      place_ = Place::kArray;
      return p;
    }
  }
  out.append(begin, p);
  if (p == end) return p;
  // No string holds a line end: its quote is missing, and the next element may be whole.
  end_line(out);
  is_escaped_ = false;
  place_ = Place::kArray;
  return p + 1;
}

}  // namespace lynxdb::event
