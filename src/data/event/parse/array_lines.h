// JSON arrays as lines: each element becomes a line of its own, without the spaces between its
// tokens, so that everybody who cuts text at line ends can cut an array.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace lynxdb::event {

// Takes text in pieces of any size and keeps none of it. An array begins with `[` and `{` (or
// `]`), with any spaces around; several may follow each other. Text from where there is no array
// stays as it is: `[INFO] x` is a line. What is wrong within an array becomes lines that are no
// objects; the elements around it are lines like others.
class ArrayLines {
 public:
  // Whether a text that begins with `start` may be an array.
  static bool may_begin_with(std::string_view start);

  // Appends what the next piece becomes.
  void take(std::string_view piece, std::string& out);
  // Appends what the end of the text becomes. An array that was not closed leaves a line that is no
  // object.
  void end(std::string& out);
  // All text to come stays as it is.
  bool is_over() const { return place_ == Place::kLines; }

 private:
  enum class Place : std::uint8_t {
    kBefore,  // Nothing but spaces so far, or since the last array.
    kOpened,  // Behind a `[` that may begin an array.
    kArray,   // In an array, outside of strings.
    kString,  // In a string of an element.
    kLines,   // There is no array.
  };

  void look_for_array(char c, std::string& out);
  void look_for_object(char c, std::string& out);
  void take_token(char c, std::string& out);
  void append(char c, std::string& out);
  void end_line(std::string& out);
  const char* take_string(const char* p, const char* end, std::string& out);

  Place place_ = Place::kBefore;
  std::size_t mark_bytes_ = 0;       // Of a byte order mark, seen before the text.
  bool is_behind_line_end_ = false;  // Of the `[`, where the next token is in another line.
  std::size_t depth_ = 0;            // Of open brackets within the element.
  char last_ = '\0';                 // Of the line so far; '\0': there is nothing.
  bool is_behind_space_ = false;
  bool is_escaped_ = false;  // The next byte of the string.
};

}  // namespace lynxdb::event
