#include "query/lookups/directory.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>
#include <zlib.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "platform/base/random_id.h"
#include "platform/base/units.h"
#include "query/execution/budget_error.h"
#include "query/files/byte_stream.h"
#include "query/files/input_file.h"
#include "query/lookups/csv_table.h"
#include "query/lookups/csv_text.h"

namespace lynxdb::lookups {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kFileStartBytes = std::size_t{64} << 10U;

// Empty if there is none. The ending that the query wrote comes first.
Result<std::string> find_table_file(const fs::path& directory, const std::string& written,
                                    bool accepts_bare_name) {
  const std::string name = TRY(table_name(written));
  std::vector<std::string> files = {name + ".csv", name + ".csv.gz"};
  if (written != name) files.insert(files.begin(), written);
  if (accepts_bare_name) files.push_back(name);
  for (const std::string& file : files)
    if (std::error_code ignored; fs::is_regular_file(directory / file, ignored))
      return (directory / file).lexically_normal().string();
  return std::string();
}

// Plain UTF-8 is read block by block. Anything else is held in the query's memory.
Result<TablePtr> open_table_file(const std::string& path, query::Execution& execution) {
  const std::shared_ptr<query::InputFile> file = TRY(query::InputFile::open(path));
  const auto read = [file](std::uint64_t offset, std::size_t size) -> Result<std::string> {
    std::string bytes(size, '\0');
    if (size == 0 || TRY(file->read_at(offset, bytes)) == size) return bytes;
    return Error{ErrorCode::kIo, file->name() + " was truncated while the query read it"};
  };
  const std::string start =
      TRY(read(0, std::min<std::uint64_t>(file->size_bytes(), kFileStartBytes)));
  if (query::guess_compression(start).compression == query::Compression::kNone &&
      !needs_recoding(start))
    return open_csv({path, file->size_bytes(), read});
  const auto held = std::make_shared<std::pair<std::string, base::MemoryReservation>>(
      TRY(read_table_file(path, execution.memory.limit_bytes(), execution.cancellation)),
      execution.memory);
  if (needs_recoding(std::string_view(held->first).substr(0, kFileStartBytes)))
    held->first = recode_csv(held->first);
  if (!held->second.resize(held->first.size())) return query::out_of_memory(execution.memory, path);
  return open_csv_text(path, held->first, held);
}

class DirectoryTables final : public Tables {
 public:
  DirectoryTables(std::string directory, std::string geoip_file)
      : directory_(std::move(directory)), geoip_file_(std::move(geoip_file)) {}

  Result<TablePtr> open(const std::string& name, query::Execution& execution) override {
    const std::string path = TRY(find_table_file(directory_, name, true));
    return path.empty() ? TablePtr() : open_table_file(path, execution);
  }

  std::vector<std::string> names() override {
    std::vector<std::string> names;
    std::error_code error;
    for (fs::directory_iterator at(directory_, error); !error && at != fs::directory_iterator();
         at.increment(error)) {
      const std::string file = at->path().filename().string();
      if (const auto name = table_name(file); name && *name != file) names.push_back(*name);
    }
    return names;
  }

  std::string how_to_add() const override {
    return fmt::format("tables are CSV files in '{}', or in the directory given by --lookup-dir",
                       directory_);
  }

  Result<std::string> geoip_file() const override {
    return geoip_file_.empty() ? Tables::geoip_file() : geoip_file_;
  }

 private:
  const std::string directory_;
  const std::string geoip_file_;
};

Error table_file_error(const std::string& path) {
  return {ErrorCode::kIo, fmt::format("cannot write {}: {}", path, std::strerror(errno))};
}

// Writes beside the table's file, and takes its place in commit().
class CsvFileSink final : public TableSink {
 public:
  explicit CsvFileSink(std::string path)
      : path_(std::move(path)), temporary_(fmt::format("{}.{}.tmp", path_, base::random_id())) {}
  ~CsvFileSink() override {
    if (stream_ != nullptr) ::gzclose(stream_);
    ::unlink(temporary_.c_str());
  }
  CsvFileSink(const CsvFileSink&) = delete;
  CsvFileSink& operator=(const CsvFileSink&) = delete;

  Result<> begin(const std::vector<std::string>& columns) override {
    descriptor_ = ::open(temporary_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
    if (descriptor_ >= 0) stream_ = ::gzdopen(descriptor_, path_.ends_with(".gz") ? "wb" : "wbT");
    if (stream_ == nullptr) return table_file_error(path_);
    std::error_code error;
    if (const fs::file_status old = fs::status(path_, error); !error)
      fs::permissions(temporary_, old.permissions(), error);
    std::string text;
    append_csv_header(columns, text);
    return write(text);
  }

  Result<> add(const event::EventBatch& batch) override {
    std::string text;
    append_csv_rows(batch, text);
    return write(text);
  }

  Result<> commit() {
    if (::gzflush(stream_, Z_FINISH) != Z_OK || ::fsync(descriptor_) != 0 ||
        ::gzclose(std::exchange(stream_, nullptr)) != Z_OK ||
        ::rename(temporary_.c_str(), path_.c_str()) != 0)
      return table_file_error(path_);
    return {};
  }

 private:
  Result<> write(std::string_view text) {
    if (::gzfwrite(text.data(), 1, text.size(), stream_) == text.size()) return {};
    return table_file_error(path_);
  }

  const std::string path_;
  const std::string temporary_;
  int descriptor_ = -1;  // Owned by stream_.
  gzFile stream_ = nullptr;
};

class DirectoryWriter final : public Writer {
 public:
  explicit DirectoryWriter(std::string directory) : directory_(std::move(directory)) {}

  Result<> check(const spl2::Command& command) override {
    const auto* output = std::get_if<spl2::OutputLookupCommand>(&command.node);
    if (output == nullptr) return needs_server();
    TRY(table_name(output->table));
    return ::access(directory_.c_str(), W_OK) == 0 ? Result<>() : table_file_error(directory_);
  }

  Result<> write_table(const spl2::OutputLookupCommand& command, const WrittenRows& rows,
                       query::Execution& execution) override {
    // Concurrent appends must not lose each other's rows.
    const int lock = ::open(directory_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (lock < 0) return table_file_error(directory_);
    const std::shared_ptr<void> unlock(nullptr, [lock](void*) { ::close(lock); });
    (void)::flock(lock, LOCK_EX);
    const std::string existing = TRY(find_table_file(directory_, command.table, true));
    if (!makes_version(command, rows, !existing.empty(), execution.hints)) return {};
    TablePtr current;
    if (!existing.empty() && reads_current(command, rows))
      current = TRY(open_table_file(existing, execution));
    CsvFileSink file(TRY(target_of(command.table)));
    TRY(write_next_version(command, rows, current.get(), file, execution));
    return file.commit();
  }

  Result<> collect(const spl2::CollectCommand& /*command*/, const WrittenRows& /*rows*/,
                   query::Execution& /*execution*/) override {
    return needs_server();
  }

 private:
  static Error needs_server() {
    return {ErrorCode::kInvalidArgument, "collect stores events on a server, not in files",
            "use outputlookup or --output, or pipe the result to lynxdb ingest"};
  }

  Result<std::string> target_of(const std::string& written) const {
    const bool has_ending = TRY(table_name(written)) != written;
    std::string path = has_ending ? "" : TRY(find_table_file(directory_, written, false));
    if (path.empty()) path = (fs::path(directory_) / (has_ending ? written : written + ".csv"));
    return path;
  }

  const std::string directory_;
};

}  // namespace

std::shared_ptr<Tables> directory_tables(std::string directory, std::string geoip_file) {
  return std::make_shared<DirectoryTables>(std::move(directory), std::move(geoip_file));
}

std::shared_ptr<Writer> directory_writer(std::string directory) {
  return std::make_shared<DirectoryWriter>(std::move(directory));
}

Result<std::string> read_table_file(const std::string& path, std::uint64_t bytes_max,
                                    const query::Cancellation& cancellation) {
  const auto stream = TRY(query::open_stream(TRY(query::InputFile::open(path)), cancellation));
  std::string text;
  std::string piece(kFileStartBytes, '\0');
  while (const std::size_t bytes = TRY(stream->read(piece))) {
    if (text.size() + bytes > bytes_max)
      return Error{ErrorCode::kOutOfBudget,
                   fmt::format("{} does not fit in {} of memory", path, base::size_text(bytes_max)),
                   "keep fewer rows or columns, or save it as uncompressed UTF-8"};
    text.append(piece, 0, bytes);
  }
  return text;
}

}  // namespace lynxdb::lookups
