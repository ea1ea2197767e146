#include "ingest/protocols/gelf/frames.h"

#include <utility>

namespace lynxdb::protocols::gelf {

void Frames::feed(std::string_view bytes, const OnFrame& on_frame) {
  std::size_t begin = 0;
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    if (!ends_frame(bytes[at])) continue;
    end_frame(bytes.substr(begin, at - begin), on_frame);
    begin = at + 1;
  }
  hold(bytes.substr(begin));
}

bool Frames::ends_frame(char next) {
  if (next == '\0') return true;
  // No string of JSON holds an LF: this one is broken, and the next frame need not be.
  if (next == '\n') return depth_ == 0 || is_in_string_;
  if (std::exchange(is_escaped_, false)) return false;
  if (next == '"') is_in_string_ = !is_in_string_;
  if (is_in_string_) {
    is_escaped_ = next == '\\';
  } else if (next == '{') {
    ++depth_;
  } else if (next == '}' && depth_ > 0) {
    --depth_;
  }
  return false;
}

void Frames::hold(std::string_view piece) {
  is_too_long_ = is_too_long_ || held_.size() + piece.size() > bytes_max_;
  if (is_too_long_)
    std::string().swap(held_);
  else
    held_.append(piece);
}

void Frames::end_frame(std::string_view last_piece, const OnFrame& on_frame) {
  hold(last_piece);
  if (is_too_long_ || held_.find_first_not_of(" \t\r") != std::string::npos)
    on_frame(held_, is_too_long_);
  std::string().swap(held_);
  is_too_long_ = is_in_string_ = is_escaped_ = false;
  depth_ = 0;
}

}  // namespace lynxdb::protocols::gelf
