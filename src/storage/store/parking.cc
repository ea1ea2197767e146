#include "storage/store/parking.h"

#include <algorithm>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "data/event/batch_codec.h"
#include "storage/store/append_check.h"

namespace lynxdb::storage {

// Written by one thread at a time, read by all. Removed with its last reference.
class ParkingFile {
 public:
  static Result<std::shared_ptr<ParkingFile>> create(
      io::FileSystem& files, std::string path,
      std::shared_ptr<std::atomic<std::uint64_t>> bytes_of_all) {
    std::shared_ptr<ParkingFile> file(
        new ParkingFile(files, std::move(path), std::move(bytes_of_all)));
    file->writer_ = TRY(files.open(file->path_, io::OpenMode::kCreate));
    file->reader_ = TRY(files.open(file->path_, io::OpenMode::kRead));
    return file;
  }
  ~ParkingFile() {
    *bytes_of_all_ -= size_bytes_;
    // One that stays is removed at the next start.
    (void)files_.remove(path_).has_value();
  }
  ParkingFile(const ParkingFile&) = delete;
  ParkingFile& operator=(const ParkingFile&) = delete;

  std::uint64_t size_bytes() const { return size_bytes_; }

  Result<> append(std::string_view bytes) {
    TRY(writer_->append(bytes));
    size_bytes_ += bytes.size();
    *bytes_of_all_ += bytes.size();
    return {};
  }

  Result<std::shared_ptr<const std::string>> read(std::uint64_t begin, std::size_t size) const {
    auto bytes = std::make_shared<std::string>(size, '\0');
    const std::size_t got = TRY(reader_->read_at(begin, std::as_writable_bytes(std::span(*bytes))));
    if (got != size) return Error{ErrorCode::kCorruption, path_ + ": is shorter than it was"};
    return std::shared_ptr<const std::string>(std::move(bytes));
  }

  const std::string& path() const { return path_; }

 private:
  ParkingFile(io::FileSystem& files, std::string path,
              std::shared_ptr<std::atomic<std::uint64_t>> bytes_of_all)
      : files_(files), path_(std::move(path)), bytes_of_all_(std::move(bytes_of_all)) {}

  io::FileSystem& files_;
  const std::string path_;
  const std::shared_ptr<std::atomic<std::uint64_t>> bytes_of_all_;
  std::unique_ptr<io::File> writer_;
  std::unique_ptr<io::File> reader_;
  std::uint64_t size_bytes_ = 0;
};

std::vector<IndexRun> index_runs(const event::EventBatch& events) {
  const event::ColumnPtr* indexes = events.find(event::kIndex);
  const std::span<const std::int64_t> times = (*events.find(event::kTime))->int_values();
  std::vector<IndexRun> runs;
  for (std::size_t row = 0; row < events.rows(); ++row) {
    std::string_view index = kDefaultIndex;
    if (indexes != nullptr) {
      const event::ValueView value = (*indexes)->view(row);
      if (value.type() == event::Type::kString) index = value.as_string();
    }
    if (runs.empty() || runs.back().index != index)
      runs.push_back({std::string(index), 0, times[row], times[row]});
    IndexRun& run = runs.back();
    ++run.rows;
    run.time_min_ns = std::min(run.time_min_ns, times[row]);
    run.time_max_ns = std::max(run.time_max_ns, times[row]);
  }
  return runs;
}

Result<EventsPtr> ParkedEvents::read() const {
  const auto bytes = TRY(file_->read(begin_bytes_, size_bytes_));
  auto events = event::decode(*bytes, bytes);
  if (!events) {
    Error damage = std::move(events).error().in(file_->path());
    damage.suggestion = "check the disk, then start the server again: it reads the log instead";
    return damage;
  }
  return std::make_shared<const event::EventBatch>(*std::move(events));
}

Result<ParkedPtr> Parking::park(const event::EventBatch& events) {
  std::string bytes;
  event::encode(events, bytes);
  const std::shared_ptr<ParkedEvents> parked(new ParkedEvents());
  parked->size_bytes_ = bytes.size();
  parked->rows_ = events.rows();
  parked->memory_bytes_ = events.memory_bytes();
  parked->indexes_ = index_runs(events);

  const base::MutexLock lock(mutex_);
  std::shared_ptr<ParkingFile> file = file_.lock();
  if (file == nullptr) {
    const std::string path = fmt::format("{}/parked-{}", directory_, next_number_++);
    file = TRY(ParkingFile::create(files_, path, size_bytes_));
    file_ = file;
  }
  parked->begin_bytes_ = file->size_bytes();
  parked->file_ = file;
  // What was half written would be in the way of the next batch.
  const auto written = file->append(bytes);
  if (!written || file->size_bytes() >= kFileBytes) file_.reset();
  TRY(written);
  return ParkedPtr(parked);
}

}  // namespace lynxdb::storage
