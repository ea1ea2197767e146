#include "storage/store/salvage_files.h"

#include <algorithm>
#include <charconv>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include <fmt/format.h>

#include "platform/base/random_id.h"
#include "platform/io/record_log.h"
#include "platform/io/whole_file.h"

namespace lynxdb::storage {
namespace {

// Consumes `label` and the number behind it.
template <typename Number>
bool take_labelled(std::string_view& text, std::string_view label, Number& number) {
  if (!text.starts_with(label)) return false;
  text.remove_prefix(label.size());
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return error == std::errc();
}

std::optional<SalvageFile> parse_salvage_name(std::string_view name) {
  SalvageFile file;
  std::uint32_t partition = 0;
  std::string_view rest = name;
  const bool is_parsed = take_labelled(rest, "partition-", partition) &&
                         take_labelled(rest, "-epoch-", file.epoch) &&
                         take_labelled(rest, "-offsets-", file.offsets.begin) &&
                         take_labelled(rest, "-", file.offsets.end);
  file.partition = metadata::PartitionId(partition);
  if (!is_parsed || file.offsets.begin >= file.offsets.end || file.name() != name)
    return std::nullopt;
  return file;
}

}  // namespace

std::string SalvageFile::name() const {
  return fmt::format("partition-{}-epoch-{}-offsets-{}-{}", partition.value(), epoch, offsets.begin,
                     offsets.end);
}

Result<SalvageFile> SalvageFiles::save(metadata::PartitionId partition, metadata::OffsetRange log,
                                       metadata::Offset from, const ReadLog& read) {
  TRY(files_.create_directories(directory_));
  TRY(remove_leftover());
  auto writer = TRY(io::RecordLogWriter::create(files_, temporary_path(), io::LogKind::kWal, 1,
                                                static_cast<std::uint32_t>(base::random_number())));
  SalvageFile file{.partition = partition, .offsets = {log.end, log.end}};
  // `from` is an offset of another replica's log, and may lie inside a batch of this one.
  while (log.begin < log.end) {
    for (const replication::Batch& batch : TRY(read(log))) {
      log.begin = batch.end();
      if (batch.end() <= from) continue;
      const io::RecordParts record{kBatchRecord, *batch.payload};
      TRY(writer.append(std::span(&record, 1)));
      file.offsets.begin = std::min(file.offsets.begin, batch.base);
      file.epoch = batch.epoch;
    }
  }
  TRY(writer.sync());
  TRY(files_.rename(temporary_path(), path_of(file)));
  return file;
}

Result<std::vector<SalvageFile>> SalvageFiles::list() const {
  std::vector<SalvageFile> found;
  auto names = files_.list(directory_);
  if (!names && names.error().code == ErrorCode::kNotFound) return found;
  for (const std::string& name : TRY(std::move(names)))
    if (const auto file = parse_salvage_name(name)) found.push_back(*file);
  return found;
}

Result<> SalvageFiles::read(const SalvageFile& file, const Visit& visit) const {
  auto reader = TRY(io::RecordLogReader::open(files_, path_of(file), io::LogKind::kWal));
  metadata::Offset end = file.offsets.begin;
  while (const auto record = TRY(reader.next())) {
    const auto bytes = std::make_shared<const std::string>(record->payload);
    const WalBatch batch = TRY(decode_wal_batch(*bytes));
    TRY(visit(batch, bytes));
    end = batch.end_offset();
  }
  if (end == file.offsets.end) return {};
  return Error{ErrorCode::kCorruption,
               fmt::format("{}: damaged or truncated at offset {}", path_of(file), end)};
}

Result<> SalvageFiles::remove(const SalvageFile& file) {
  // Only a rename is durable.
  TRY(files_.rename(path_of(file), temporary_path()));
  return remove_leftover();
}

Result<> SalvageFiles::remove_leftover() { return io::remove_if_present(files_, temporary_path()); }

}  // namespace lynxdb::storage
