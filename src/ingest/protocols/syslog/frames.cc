#include "ingest/protocols/syslog/frames.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "platform/base/ascii.h"

namespace lynxdb::protocols::syslog {
namespace {

constexpr std::size_t kCountDigitsMax = 9;
constexpr std::string_view kBetweenFrames("\n\r \0", 4);

}  // namespace

void Frames::feed(std::string_view bytes, const OnFrame& on_frame) {
  while (!bytes.empty()) {
    if (state_ == State::kBetween)
      begin_frame(bytes);
    else if (state_ == State::kCount)
      read_count(bytes);
    else if (state_ == State::kCounted)
      read_counted(bytes, on_frame);
    else
      read_line(bytes, on_frame);
  }
}

void Frames::finish(bool by_sender, const OnFrame& on_frame) {
  if (state_ == State::kBetween) return;
  hold(std::exchange(digits_, {}));
  is_cut_ = is_cut_ || !by_sender || state_ == State::kCounted;
  end_frame({}, on_frame);
}

void Frames::begin_frame(std::string_view& bytes) {
  bytes.remove_prefix(std::min(bytes.find_first_not_of(kBetweenFrames), bytes.size()));
  if (bytes.empty()) return;
  state_ = base::is_digit(bytes.front()) && bytes.front() != '0' ? State::kCount : State::kLine;
}

void Frames::read_count(std::string_view& bytes) {
  const char next = bytes.front();
  const bool has_space = digits_.ends_with(' ');
  if (!has_space && (next == ' ' || (base::is_digit(next) && digits_.size() < kCountDigitsMax))) {
    digits_ += next;
    bytes.remove_prefix(1);
    return;
  }
  if (has_space && next == '<') {
    std::from_chars(digits_.data(), digits_.data() + digits_.size(), missing_bytes_);
    state_ = State::kCounted;
  } else {
    hold(digits_);
    state_ = State::kLine;
  }
  digits_.clear();
}

void Frames::read_counted(std::string_view& bytes, const OnFrame& on_frame) {
  const std::string_view piece = bytes.substr(0, missing_bytes_);
  bytes.remove_prefix(piece.size());
  missing_bytes_ -= piece.size();
  if (missing_bytes_ > 0) return hold(piece);
  end_frame(piece, on_frame);
}

void Frames::read_line(std::string_view& bytes, const OnFrame& on_frame) {
  const auto end = std::ranges::find_if(bytes, [](char c) { return c == '\n' || c == '\0'; });
  const std::string_view piece(bytes.begin(), end);
  const bool goes_on = end == bytes.end();
  bytes.remove_prefix(piece.size());
  if (goes_on) return hold(piece);
  end_frame(piece, on_frame);
}

void Frames::hold(std::string_view piece) {
  const std::size_t room = bytes_max_ - held_.size();
  is_cut_ = is_cut_ || piece.size() > room;
  held_.append(piece.substr(0, room));
}

void Frames::end_frame(std::string_view last_piece, const OnFrame& on_frame) {
  state_ = State::kBetween;
  if (held_.empty() && !is_cut_)
    return on_frame(last_piece.substr(0, bytes_max_), last_piece.size() > bytes_max_);
  hold(last_piece);
  on_frame(held_, std::exchange(is_cut_, false));
  std::string().swap(held_);
}

}  // namespace lynxdb::protocols::syslog
