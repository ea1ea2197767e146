#include "query/files/archive_reader.h"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <clocale>
#include <cstdlib>
#include <utility>

#include "platform/base/text.h"
#include "query/files/listing.h"

// libarchive calls Nettle only to try a zip passphrase, and we never give it one. These keep that
// library, which is under the LGPL, out of the static link (docs/decisions/015).
#define LYNXDB_NEVER_CALLED(name) \
  extern "C" [[noreturn, gnu::visibility("hidden")]] void name() { std::abort(); }
LYNXDB_NEVER_CALLED(nettle_aes128_encrypt)
LYNXDB_NEVER_CALLED(nettle_aes128_set_encrypt_key)
LYNXDB_NEVER_CALLED(nettle_aes192_encrypt)
LYNXDB_NEVER_CALLED(nettle_aes192_set_encrypt_key)
LYNXDB_NEVER_CALLED(nettle_aes256_encrypt)
LYNXDB_NEVER_CALLED(nettle_aes256_set_encrypt_key)
LYNXDB_NEVER_CALLED(nettle_hmac_sha1_digest)
LYNXDB_NEVER_CALLED(nettle_hmac_sha1_set_key)
LYNXDB_NEVER_CALLED(nettle_hmac_sha1_update)
LYNXDB_NEVER_CALLED(nettle_pbkdf2_hmac_sha1)
#undef LYNXDB_NEVER_CALLED

namespace lynxdb::query {
namespace {

// libarchive converts names to the thread's locale, and loses those that do not fit.
class Utf8Locale {
 public:
  Utf8Locale() {
    static const locale_t utf8 = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    before_ = ::uselocale(utf8);
  }
  ~Utf8Locale() { ::uselocale(before_); }
  Utf8Locale(const Utf8Locale&) = delete;
  Utf8Locale& operator=(const Utf8Locale&) = delete;

 private:
  locale_t before_;
};

ArchiveReader::Entry::Type type_of(archive_entry* entry) {
  using Type = ArchiveReader::Entry::Type;
  const auto type = archive_entry_filetype(entry);
  if (type == S_IFDIR) return Type::kFolder;
  if (type == S_IFLNK || archive_entry_hardlink(entry) != nullptr) return Type::kLink;
  if (type != S_IFREG) return Type::kSpecial;
  return archive_entry_is_encrypted(entry) != 0 ? Type::kEncrypted : Type::kFile;
}

ArchiveReader::Entry entry_of(archive_entry* header) {
  constexpr std::int64_t kSecondNs = 1'000'000'000;
  constexpr std::int64_t kLastSecond = 7'000'000'000;  // Leaves room for sums of nanoseconds.
  const char* const given = archive_entry_pathname(header);
  std::string_view path = given == nullptr ? "unnamed" : given;
  while (path.starts_with("./") || path.starts_with('/')) path.remove_prefix(1);
  ArchiveReader::Entry entry{.path = printable_name(path),
                             .type = type_of(header),
                             .size_bytes = static_cast<std::uint64_t>(
                                 std::max<la_int64_t>(archive_entry_size(header), 0))};
  const std::int64_t seconds = archive_entry_mtime(header);
  if (archive_entry_mtime_is_set(header) != 0 && seconds >= 0 && seconds < kLastSecond)
    entry.written_ns = seconds * kSecondNs + archive_entry_mtime_nsec(header);
  return entry;
}

}  // namespace

class ArchiveReader::EntryStream final : public ByteStream {
 public:
  explicit EntryStream(ArchiveReader& reader) : reader_(reader) {}

  Result<std::size_t> read(std::span<char> out) override {
    const la_ssize_t n = archive_read_data(reader_.archive_, out.data(), out.size());
    if (n == ARCHIVE_FATAL) reader_.is_broken_ = true;
    if (n < 0) return reader_.failure();
    return static_cast<std::size_t>(n);
  }
  bool ready() const override { return true; }

 private:
  ArchiveReader& reader_;
};

ArchiveReader::ArchiveReader(std::string name, std::unique_ptr<ByteStream> input,
                             std::shared_ptr<InputFile> file)
    : name_(std::move(name)),
      input_(std::move(input)),
      file_(std::move(file)),
      buffer_(std::size_t{64} << 10U) {}

ArchiveReader::~ArchiveReader() { archive_read_free(archive_); }

Result<> ArchiveReader::open() {
  archive_ = archive_read_new();
  LYNXDB_CHECK(archive_ != nullptr);
  archive_read_support_format_tar(archive_);
  archive_read_support_format_zip(archive_);
  // For `cat *.tar.gz`. It also reads on to the checksum at the end of the compressed data.
  archive_read_set_format_option(archive_, "tar", "read_concatenated_archives", "1");
  archive_read_set_callback_data(archive_, this);
  archive_read_set_read_callback(archive_, [](archive*, void* self, const void** bytes) {
    return static_cast<ArchiveReader*>(self)->fill(bytes);
  });
  if (file_ != nullptr)
    archive_read_set_seek_callback(archive_, [](archive*, void* self, la_int64_t offset, int from) {
      return static_cast<ArchiveReader*>(self)->seek(offset, from);
    });
  if (archive_read_open1(archive_) != ARCHIVE_OK) return failure();
  return {};
}

std::int64_t ArchiveReader::fill(const void** bytes) {
  if (input_error_) return ARCHIVE_FATAL;
  Result<std::size_t> n =
      file_ != nullptr ? file_->read_at(offset_, buffer_) : input_->read(buffer_);
  if (!n.has_value()) {
    input_error_ = std::move(n.error());
    return ARCHIVE_FATAL;
  }
  offset_ += *n;
  *bytes = buffer_.data();
  return static_cast<std::int64_t>(*n);
}

std::int64_t ArchiveReader::seek(std::int64_t offset, int from) {
  if (from != SEEK_CUR) offset_ = from == SEEK_END ? file_->size_bytes() : 0;
  offset_ += static_cast<std::uint64_t>(offset);
  return offset_ > file_->size_bytes() ? ARCHIVE_FATAL : static_cast<std::int64_t>(offset_);
}

Error ArchiveReader::failure() const {
  if (input_error_) return *input_error_;
  const char* const why = archive_error_string(archive_);
  std::string reason =
      printable_name(base::trim(why == nullptr ? "it is damaged or incomplete" : why));
  if (is_broken_) reason += "; no later member can be read";
  return Error{ErrorCode::kCorruption, std::move(reason)}.in(name_);
}

Result<std::optional<ArchiveReader::Entry>> ArchiveReader::next() {
  const Utf8Locale locale;
  if (is_broken_) return std::optional<Entry>();
  if (archive_ == nullptr) TRY(open());
  archive_entry* header = nullptr;
  const int outcome = archive_read_next_header(archive_, &header);
  if (input_error_) return failure();
  const int format = archive_format(archive_) & ARCHIVE_FORMAT_BASE_MASK;
  // libarchive does not require the empty blocks that end a tar archive.
  constexpr std::int64_t kBlockBytes = 512;
  if (outcome == ARCHIVE_EOF && format == ARCHIVE_FORMAT_TAR &&
      std::cmp_less(offset_, archive_read_header_position(archive_) + kBlockBytes))
    return Error{ErrorCode::kCorruption, "it is cut off after " + entry_path_}.in(name_);
  if (outcome == ARCHIVE_EOF) return std::optional<Entry>();
  is_broken_ = outcome != ARCHIVE_OK && outcome != ARCHIVE_WARN;
  if (is_broken_) return failure();
  Entry entry = entry_of(header);
  // libarchive converts Windows' separators only in names that it can decode.
  if (format == ARCHIVE_FORMAT_ZIP && entry.path.find('/') == std::string::npos)
    std::ranges::replace(entry.path, '\\', '/');
  entry_path_ = entry.path;
  return std::optional(std::move(entry));
}

std::unique_ptr<ByteStream> ArchiveReader::open_entry() {
  return std::make_unique<EntryStream>(*this);
}

}  // namespace lynxdb::query
