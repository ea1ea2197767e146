// Cuts a stream of syslog messages into frames (RFC 6587). Senders mix the two ways, so each frame
// says by its beginning which it is:
//
//   11 <13>message       a count of at most 9 digits, a space, and that many bytes from `<` on
//   <13>message LF       anything else: up to LF or NUL
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace lynxdb::protocols::syslog {

// `text` is borrowed, and may end with its trailer. `is_cut`: its end is missing.
using OnFrame = std::function<void(std::string_view text, bool is_cut)>;

// Belongs to one thread. Holds at most `frame_bytes_max` bytes: the rest of a longer frame is
// skipped. The frames do not depend on the pieces in which the stream comes.
class Frames {
 public:
  explicit Frames(std::size_t frame_bytes_max) : bytes_max_(frame_bytes_max) {}

  void feed(std::string_view bytes, const OnFrame& on_frame);
  // The stream has ended. If the sender ended it, a last line without LF is whole.
  void finish(bool by_sender, const OnFrame& on_frame);

  std::size_t held_bytes() const { return held_.size() + digits_.size(); }

 private:
  enum class State : std::uint8_t { kBetween, kCount, kCounted, kLine };

  void begin_frame(std::string_view& bytes);
  void read_count(std::string_view& bytes);
  void read_counted(std::string_view& bytes, const OnFrame& on_frame);
  void read_line(std::string_view& bytes, const OnFrame& on_frame);
  void hold(std::string_view piece);
  void end_frame(std::string_view last_piece, const OnFrame& on_frame);

  const std::size_t bytes_max_;
  State state_ = State::kBetween;
  std::string digits_;  // What may be a count, with its space.
  std::string held_;
  std::size_t missing_bytes_ = 0;  // Of a counted frame.
  bool is_cut_ = false;
};

}  // namespace lynxdb::protocols::syslog
