#include "data/input/container_pieces.h"

#include <algorithm>
#include <optional>

#include "platform/base/text.h"

namespace lynxdb::input {
namespace {

constexpr std::size_t kHeldBytesMax = kRecordBytesMax;
constexpr std::size_t kHeldLinesMax = 1'000;

}  // namespace

// Shippers write Docker's members, too, but no line ends: those lines are no pieces.
bool ContainerPieces::begins(std::string_view text) {
  constexpr std::size_t kPieceBytes = std::size_t{16} << 10U;
  while (!text.empty()) {
    const std::string_view line = base::take_line(text);
    if (line.empty()) continue;
    const std::optional<event::ContainerLine> read = event::read_container_line(line);
    if (!read) return false;
    if (!read->is_docker || !read->is_partial || read->text.size() >= kPieceBytes) return true;
  }
  return false;
}

void ContainerPieces::take_line(std::string_view line, std::string& out) {
  while (!held_lines_.empty() &&
         (held_bytes_ + line.size() > kHeldBytesMax || held_lines_.size() >= kHeldLinesMax))
    give_first(out);
  const std::optional<event::ContainerLine> piece = event::read_container_line(line);
  const bool is_partial = piece && piece->is_partial;
  if (held_lines_.empty() && !is_partial) {
    out.append(line) += '\n';
    return;
  }
  const auto open = std::ranges::find_if(held_lines_, [&](const Held& held) {
    return piece && held.stream == piece->stream.back() && held.tail.empty() != piece->is_docker;
  });
  if (open != held_lines_.end()) {
    add_piece(*open, *piece);
  } else if (is_partial) {
    held_lines_.push_back({.start = std::string(line.substr(0, line.size() - piece->tail.size())),
                           .tail = std::string(piece->tail),
                           .stream = piece->stream.back()});
    held_bytes_ += line.size();
  } else {
    held_lines_.push_back({.start = std::string(line)});
    held_bytes_ += line.size();
  }
  while (!held_lines_.empty() && held_lines_.front().stream == '\0') give_first(out);
}

void ContainerPieces::add_piece(Held& held, const event::ContainerLine& piece) {
  const std::size_t size = held.start.size();
  if (!piece.is_docker) {
    // TIME STREAM P TEXT; an empty piece may lack its last space.
    const std::size_t tag = held.start.find(' ') + piece.stream.size() + 2;
    if (held.start.find(' ', tag) == std::string::npos) held.start += ' ';
    if (!piece.is_partial) held.start[tag] = 'F';
  }
  held.start += piece.text;
  held_bytes_ += held.start.size() - size;
  if (!piece.is_partial) held.stream = '\0';
}

void ContainerPieces::give_first(std::string& out) {
  const Held& first = held_lines_.front();
  out.append(first.start).append(first.tail) += '\n';
  held_bytes_ -= first.start.size() + first.tail.size();
  held_lines_.pop_front();
}

void ContainerPieces::end_lines(std::string& out) {
  while (!held_lines_.empty()) give_first(out);
}

}  // namespace lynxdb::input
