#include "query/files/unpacker.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <utility>

#include "data/input/binary_files.h"
#include "data/input/shape.h"
#include "platform/base/hash.h"
#include "platform/base/utf8.h"
#include "query/files/rotation_order.h"

namespace lynxdb::query {
namespace {

CompressionGuess compression_of(std::string_view start) {
  return guess_compression(start.substr(0, kMagicBytes));
}

// A live pipe must not wait for more than a line. A tar header has no line end before its magic.
bool tells_packing(std::string_view start) {
  constexpr std::size_t kTarHeaderBytes = 512;
  const CompressionGuess guess = compression_of(start);
  return !guess.more_could_tell &&
         (guess.compression != Compression::kNone || start.size() >= kTarHeaderBytes ||
          start.find('\n') != std::string_view::npos || start.ends_with('}'));
}

// Cutting off the end would give all files of a deep folder one source.
std::string source_of(std::string_view name) {
  constexpr std::size_t kLabelBytesMax = 256;
  std::string source = printable_name(name);
  if (source.size() <= kLabelBytesMax) return source;
  std::size_t begin = 96;
  std::size_t end = source.size() - 146;
  while (base::is_continuation(source[begin])) --begin;
  while (base::is_continuation(source[end])) ++end;
  return source.replace(begin, end - begin, fmt::format("...{:08x}...", base::xxh3(name) >> 32U));
}

// `input` as a temporary file without a name. Null, with nothing read, if none can be created.
Result<std::shared_ptr<InputFile>> temporary_copy(ByteStream& input) {
  std::error_code ignored;
  std::string path = std::filesystem::temp_directory_path(ignored) / "lynxdb-zip-XXXXXX";
  const int descriptor = ignored ? -1 : ::mkostemp(path.data(), O_CLOEXEC);
  if (descriptor < 0) return std::shared_ptr<InputFile>();
  ::unlink(path.c_str());
  const std::unique_ptr<FILE, int (*)(FILE*)> file(::fdopen(descriptor, "w"), std::fclose);
  LYNXDB_CHECK(file != nullptr);
  std::vector<char> buffer(std::size_t{256} << 10U);
  for (std::size_t n = 1; n > 0;) {
    n = TRY(input.read(buffer));
    if (std::fwrite(buffer.data(), 1, n, file.get()) < n ||
        (n == 0 && std::fflush(file.get()) != 0))
      return Error{
          ErrorCode::kOutOfBudget,
          "cannot copy a zip archive to " + path + ": " + std::generic_category().message(errno),
          "set TMPDIR to a folder with more room, or download the archive"};
  }
  return InputFile::open("/proc/self/fd/" + std::to_string(descriptor));
}

bool is_named_as_log(std::string_view name) {
  const std::string log = "/" + RotationOrder::of(name).log;
  return std::ranges::any_of(std::array{".log", ".json", ".jsonl", ".ndjson", ".txt", ".csv",
                                        ".tsv", "/syslog", "/messages"},
                             [&log](const char* suffix) { return log.ends_with(suffix); });
}

// These formats have no signature, or theirs is damaged.
bool is_named_as_packed(std::string_view name) {
  return without_compression_suffix(name) != name || name.ends_with(".zip") ||
         name.ends_with(".tgz") ||
         std::ranges::any_of(
             std::array{".br", ".snappy", ".deflate", ".zz", ".gpg", ".age", ".enc"},
             [name](const char* suffix) { return name.ends_with(suffix); });
}

}  // namespace

// Counts the bytes of one layer.
class Unpacker::Metered final : public ByteStream {
 public:
  Metered(Unpacker& owner, std::unique_ptr<ByteStream> input, std::size_t depth)
      : owner_(owner), input_(std::move(input)), depth_(depth) {}

  Result<std::size_t> read(std::span<char> out) override {
    TRY(owner_.cancellation_.check());
    Result<std::size_t> n = input_->read(out);
    if (!n.has_value()) return n;
    owner_.layer_bytes_[depth_] += *n;
    if (depth_ > 1 || !owner_.archives_.empty())
      TRY(owner_.check_expansion(owner_.layer_bytes_[depth_]));
    return n;
  }
  bool ready() const override { return input_->ready(); }

 private:
  Unpacker& owner_;
  const std::unique_ptr<ByteStream> input_;
  const std::size_t depth_;
};

// Ends a damaged layer after its last complete line, so that one half-written file does not hide
// all others.
class Unpacker::ReadablePart final : public ByteStream {
 public:
  ReadablePart(Unpacker& owner, std::unique_ptr<ByteStream> input, std::string name,
               std::size_t depth)
      : owner_(owner), input_(std::move(input)), name_(std::move(name)), depth_(depth) {}

  Result<std::size_t> read(std::span<char> out) override {
    std::size_t size = open_line_.copy(out.data(), out.size());
    open_line_.erase(0, size);
    // A line that fills `out` is passed on unfinished, which bounds what is held back.
    while (!has_ended_ && size < out.size()) {
      const std::span<char> room = out.subspan(size);
      const Result<std::size_t> n = input_->read(room);
      if (!n.has_value()) return end_at(n.error());
      has_ended_ = *n == 0;
      has_begun_ = true;
      const std::string_view added(room.data(), *n);
      if (const std::size_t last = added.rfind('\n'); last != std::string_view::npos) {
        open_line_ = added.substr(last + 1);
        return size + last + 1;
      }
      size += *n;
    }
    return size;
  }
  bool ready() const override { return has_ended_ || input_->ready(); }

 private:
  Result<std::size_t> end_at(Error error) {
    if (has_begun_ && error.code == ErrorCode::kCorruption)
      error.suggestion = "only its beginning was read";
    TRY(owner_.skip_rest(name_, depth_, error));
    has_ended_ = true;
    return std::size_t{0};
  }

  Unpacker& owner_;
  const std::unique_ptr<ByteStream> input_;
  const std::string name_;
  const std::size_t depth_;
  std::string open_line_;
  bool has_begun_ = false;
  bool has_ended_ = false;
};

Unpacker::Unpacker(Outermost file, const UnpackLimits& limits, SkippedFiles& skipped,
                   const Cancellation& cancellation)
    : name_(file.member.name),
      identity_(file.member.identity),
      file_(std::move(file)),
      limits_(limits),
      skipped_(skipped),
      cancellation_(cancellation),
      layer_bytes_(limits.depth_max + 1) {}

std::uint64_t Unpacker::bytes_read() const {
  return std::max(layer_bytes_[0], archives_.empty() ? 0 : archives_[0].reader->file_offset());
}

Error Unpacker::beyond_limit(const std::string& what) const {
  return {ErrorCode::kOutOfBudget, name_ + " " + what,
          "if you trust it, unpack it and name the folder"};
}

Result<> Unpacker::check_expansion(std::uint64_t bytes) const {
  const std::uint64_t stored = std::max(file_.size_bytes, layer_bytes_[0]);
  if (bytes <= limits_.free_bytes || bytes / limits_.expansion_max <= stored) return {};
  return beyond_limit(fmt::format("expands to more than {} times its size", limits_.expansion_max));
}

Result<> Unpacker::read_start(Member& member, std::size_t depth) {
  if (depth > limits_.depth_max)
    return beyond_limit(
        fmt::format("has more than {} layers of archives and compression", limits_.depth_max));
  member.rest = std::make_unique<Metered>(*this, std::move(member.rest), depth);
  std::array<char, input::kBeginningBytes> buffer;
  std::size_t size = 0;
  while (member.rest != nullptr && size < buffer.size() &&
         (member.rest->ready() || !tells_packing({buffer.data(), size}))) {
    const std::size_t n = TRY(member.rest->read(std::span(buffer).subspan(size)));
    size += n;
    if (n == 0) member.rest = nullptr;
  }
  member.start.reserve(size + 64);  // Parsers append their padding.
  member.start.assign(buffer.data(), size);
  return {};
}

Result<> Unpacker::skip_rest(const std::string& name, std::size_t depth, const Error& error) {
  using enum ErrorCode;
  const bool is_of_this_file = error.code == kIo || error.code == kNotFound ||
                               error.code == kConflict || error.code == kInvalidArgument ||
                               error.code == kForbidden;
  if (error.code != kCorruption && !(is_of_this_file && file_.has_others)) return error;
  if (failed_depth_ && *failed_depth_ < depth) return {};
  failed_depth_ = depth;
  std::string_view why = error.reason();
  if (why.starts_with(name + ' ')) why.remove_prefix(name.size() + 1);
  skipped_.add_unreadable(name, error.suggestion.empty()
                                    ? std::string(why)
                                    : fmt::format("{}; {}", why, error.suggestion));
  return {};
}

// Only its directory, at the end, tells where the members of a streamed zip archive end.
Result<> Unpacker::open_archive(Member member, std::size_t depth) {
  const bool seeks = depth == 0 && member.file != nullptr && member.file->seekable() &&
                     member.start.starts_with("PK");
  const bool needs_copy = !seeks && input::is_streamed_zip(member.start);
  std::unique_ptr<ByteStream> bytes = member.take_bytes();
  std::shared_ptr<InputFile> file = seeks ? member.file : nullptr;
  if (needs_copy) file = TRY(temporary_copy(*bytes));
  archives_.push_back(
      {std::make_unique<ArchiveReader>(member.name, std::move(bytes), std::move(file)), depth + 1});
  return {};
}

// A file that is named alone is left to its reader, which knows the user's options.
bool Unpacker::skips_as_binary(const Member& member) {
  if (file_.is_named && archives_.empty()) {
    const auto binary = file_.has_others ? input::sure_binary_file(member.start) : std::nullopt;
    if (binary)
      skipped_.add_unreadable(member.name, fmt::format("{}; {}", binary->what, binary->advice));
    return binary.has_value();
  }
  const std::optional<input::BinaryFile> known = input::binary_file(member.start);
  if (!known && !input::looks_binary(member.start)) return false;
  if (known && known->may_hold_logs)
    skipped_.add_unreadable(member.name, fmt::format("{}; {}", known->what, known->advice));
  else if (!known && is_named_as_packed(member.name))
    skipped_.add_unreadable(member.name, "damaged, or packed in an unsupported format");
  else if (!known && is_named_as_log(member.name))
    skipped_.add_unreadable(
        member.name,
        "it begins with binary data; to read it all the same, name it alone with --sourcetype raw");
  else
    skipped_.add(member.name, known ? known->what : "binary data");
  return true;
}

Result<std::optional<Member>> Unpacker::open(Member member, std::size_t depth) {
  const std::uint64_t unreadable_before = skipped_.unreadable();
  for (;; ++depth) {
    // A plain local file is passed on as it is.
    if (depth > 0 || member.file == nullptr)
      member.rest =
          std::make_unique<ReadablePart>(*this, std::move(member.rest), member.name, depth);
    if (const Result<> read = read_start(member, depth); !read) {
      TRY(skip_rest(member.name, depth, read.error()));
      return std::optional<Member>();
    }
    const Compression compression = compression_of(member.start).compression;
    if (compression == Compression::kNone) break;
    if (member.compression == Compression::kNone) member.compression = compression;
    member.rest =
        open_compressed(compression, member.take_bytes(), member.name, limits_.window_bits_max);
  }
  if (input::is_archive(member.start)) {
    TRY(open_archive(std::move(member), depth));
    return std::optional<Member>();
  }
  const bool is_all_lost = member.start.empty() && skipped_.unreadable() > unreadable_before;
  if (is_all_lost || skips_as_binary(member)) return std::optional<Member>();
  member.source = source_of(member.name);
  return std::optional(std::move(member));
}

Result<std::optional<Member>> Unpacker::open_entry(const ArchiveReader::Entry& entry) {
  using Type = ArchiveReader::Entry::Type;
  if (++entries_ > limits_.members_max)
    return beyond_limit(fmt::format("has more than {} members", limits_.members_max));
  ArchiveReader& archive = *archives_.back().reader;
  std::string name = archive.name() + "/" + entry.path;
  if (entry.type == Type::kLink) skipped_.add(name, "a link");
  if (entry.type == Type::kSpecial) skipped_.add(name, "not a regular file");
  if (entry.type == Type::kEncrypted) skipped_.add_unreadable(name, "encrypted");
  if (entry.type != Type::kFile) return std::optional<Member>();
  if (file_.size_bytes > 0) TRY(check_expansion(entry.size_bytes));
  return open({.name = std::move(name),
               .written_ns = entry.written_ns,
               .identity = identity_.empty() ? "" : fmt::format("{}/{}", identity_, entries_),
               .rest = archive.open_entry(),
               .is_stored = file_.size_bytes > 0},
              archives_.back().depth);
}

Result<std::optional<Member>> Unpacker::next() {
  std::optional<Member> member;
  if (file_.member.rest != nullptr) member = TRY(open(std::exchange(file_.member, {}), 0));
  while (!member && !archives_.empty()) {
    TRY(cancellation_.check());
    const auto& [reader, depth] = archives_.back();
    if (failed_depth_ >= depth) failed_depth_.reset();
    const Result<std::optional<ArchiveReader::Entry>> entry = reader->next();
    if (!entry) TRY(skip_rest(reader->name(), depth, entry.error()));
    if (entry && *entry)
      member = TRY(open_entry(**entry));
    else
      archives_.pop_back();
  }
  return member;
}

}  // namespace lynxdb::query
