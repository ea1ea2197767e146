#include "cli/import/converted_stream.h"

#include <algorithm>
#include <cstring>

namespace lynxdb::cli {

Result<std::size_t> ConvertedStream::read(std::span<char> out) {
  constexpr std::size_t kPieceBytes = std::size_t{256} << 10U;
  while (position_ == made_.size()) {
    if (ended_) return std::size_t{0};
    made_.clear();
    position_ = 0;
    piece_.resize(kPieceBytes);
    const std::size_t n = TRY(input_->read(piece_));
    ended_ = n == 0;
    TRY(ended_ ? end(made_) : take(std::string_view(piece_).substr(0, n), made_));
  }
  const std::size_t n = std::min(out.size(), made_.size() - position_);
  std::memcpy(out.data(), made_.data() + position_, n);
  position_ += n;
  return n;
}

Result<> ConvertedLines::take(std::string_view piece, std::string& out) {
  const std::size_t last = piece.rfind('\n');
  if (last == std::string_view::npos) {
    rest_ += piece;
    if (rest_.size() <= kRecordBytesMax) return {};
    return Error{ErrorCode::kParse, "a line is longer than 16 MB"};
  }
  rest_ += piece.substr(0, last + 1);
  const std::string lines = std::exchange(rest_, std::string(piece.substr(last + 1)));
  return take_lines(lines, out);
}

Result<> ConvertedLines::end(std::string& out) {
  if (!rest_.empty()) {
    rest_ += '\n';
    TRY(take_lines(std::exchange(rest_, ""), out));
  }
  return end_lines(out);
}

}  // namespace lynxdb::cli
