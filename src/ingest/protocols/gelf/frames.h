// Cuts a stream of GELF messages into frames. A frame ends at NUL, or at an LF outside its object,
// which some senders write instead.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace lynxdb::protocols::gelf {

// `text` is borrowed, and empty when the frame `is_too_long`.
using OnFrame = std::function<void(std::string_view text, bool is_too_long)>;

// Belongs to one thread. Holds at most `frame_bytes_max` bytes.
class Frames {
 public:
  explicit Frames(std::size_t frame_bytes_max) : bytes_max_(frame_bytes_max) {}

  void feed(std::string_view bytes, const OnFrame& on_frame);
  // The stream has ended: what is left is a frame.
  void finish(const OnFrame& on_frame) { end_frame({}, on_frame); }

  std::size_t held_bytes() const { return held_.size(); }

 private:
  bool ends_frame(char next);
  void hold(std::string_view piece);
  void end_frame(std::string_view last_piece, const OnFrame& on_frame);

  const std::size_t bytes_max_;
  std::string held_;
  bool is_too_long_ = false;
  std::size_t depth_ = 0;
  bool is_in_string_ = false;
  bool is_escaped_ = false;
};

}  // namespace lynxdb::protocols::gelf
