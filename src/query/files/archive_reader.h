// The entries of a tar or zip archive, one after the other, through libarchive.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "query/files/byte_stream.h"

struct archive;

namespace lynxdb::query {

// Belongs to one thread at a time. Errors: those of the input, and kCorruption, whose reason()
// lacks the names. After an error of one entry, next() goes on or gives the end.
class ArchiveReader {
 public:
  struct Entry {
    enum class Type : std::uint8_t { kFile, kFolder, kLink, kSpecial, kEncrypted };
    std::string path;
    Type type = Type::kFile;
    std::uint64_t size_bytes = 0;  // As declared; 0 if it is not.
    std::optional<std::int64_t> written_ns{};
  };

  // `input` is not compressed. `file` is null, or has the same bytes: it allows reading a zip
  // archive by its directory, which is more reliable than its local headers.
  ArchiveReader(std::string name, std::unique_ptr<ByteStream> input,
                std::shared_ptr<InputFile> file);
  ~ArchiveReader();

  const std::string& name() const { return name_; }
  // How far `file` has been read.
  std::uint64_t file_offset() const { return file_ == nullptr ? 0 : offset_; }

  Result<std::optional<Entry>> next();
  // The bytes of the current entry. Must not be read after the next one has begun.
  std::unique_ptr<ByteStream> open_entry();

 private:
  class EntryStream;

  Result<> open();
  std::int64_t fill(const void** bytes);
  std::int64_t seek(std::int64_t offset, int from);
  Error failure() const;

  const std::string name_;
  const std::unique_ptr<ByteStream> input_;
  const std::shared_ptr<InputFile> file_;
  std::uint64_t offset_ = 0;
  std::vector<char> buffer_;
  std::optional<Error> input_error_;
  std::string entry_path_;
  bool is_broken_ = false;
  archive* archive_ = nullptr;
};

}  // namespace lynxdb::query
