// Bytes that are made of those of another stream.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "query/files/byte_stream.h"

namespace lynxdb::cli {

// Holds what one piece of its input becomes.
class ConvertedStream : public query::ByteStream {
 public:
  explicit ConvertedStream(std::unique_ptr<query::ByteStream> input) : input_(std::move(input)) {}

  Result<std::size_t> read(std::span<char> out) final;
  bool ready() const final { return position_ < made_.size() || input_->ready(); }

 protected:
  // Appends what the next bytes become; they are cut anywhere.
  virtual Result<> take(std::string_view piece, std::string& out) = 0;
  // Appends what the end of the input becomes.
  virtual Result<> end(std::string& out) = 0;

 private:
  std::unique_ptr<query::ByteStream> input_;
  std::string piece_;
  std::string made_;
  std::size_t position_ = 0;  // Of what is not read yet.
  bool ended_ = false;
};

// The same for what is made line by line.
class ConvertedLines : public ConvertedStream {
 public:
  using ConvertedStream::ConvertedStream;

 protected:
  // Whole lines with their LF, at least one.
  virtual Result<> take_lines(std::string_view lines, std::string& out) = 0;
  virtual Result<> end_lines(std::string& out) = 0;

 private:
  Result<> take(std::string_view piece, std::string& out) final;
  Result<> end(std::string& out) final;

  std::string rest_;  // Of a line whose end did not come yet.
};

// What a record or line may have: more is a mistake in the file, not an event.
inline constexpr std::size_t kRecordBytesMax = std::size_t{16} << 20U;

}  // namespace lynxdb::cli
