#include "cli/ingest/file_bundles.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/random_id.h"

namespace lynxdb::cli {

Result<> FileBundles::add(File file) {
  constexpr std::size_t kFilesMax = 1000;
  constexpr std::size_t kBytesMax = std::size_t{4} << 20U;
  if (const std::uint64_t bundle = file.record.bundle(); bundle != 0) {
    // Only the two or so unconfirmed ones must wait for files that may yet come.
    if (const std::uint64_t before = std::exchange(last_earlier_, bundle);
        before != bundle && earlier_.contains(before) && journal_.was_committed(before))
      TRY(send(std::move(earlier_.extract(before).mapped())));
    std::vector<File>& files = earlier_[bundle];
    files.push_back(std::move(file));
    if (files.size() < files.back().record.bundle_files()) return {};
    return send(std::move(earlier_.extract(bundle).mapped()));
  }
  if (files_.size() == kFilesMax || lines_ + file.batch.lines() > lines_max_ ||
      bytes_ + file.batch.body.size() > kBytesMax ||
      (!files_.empty() && files_.back().labels != file.labels))
    TRY(flush());
  lines_ += file.batch.lines();
  bytes_ += file.batch.body.size();
  files_.push_back(std::move(file));
  return {};
}

Result<> FileBundles::flush() {
  if (files_.empty()) return {};
  std::vector<File> files = std::exchange(files_, {});
  lines_ = bytes_ = 0;
  const std::uint64_t bundle = base::random_number() | 1U;
  std::vector<progress::SentFile> records;
  for (File& file : files) {
    file.record.set_bundle(bundle);
    file.record.set_position(static_cast<std::uint32_t>(records.size()));
    file.record.set_bundle_files(static_cast<std::uint32_t>(files.size()));
    records.push_back(file.record);
  }
  TRY(journal_.add(records));
  return send(std::move(files));
}

Result<> FileBundles::finish() {
  for (auto& [bundle, files] : earlier_) TRY(send(std::move(files)));
  return {};
}

Result<> FileBundles::send(std::vector<File> files) {
  const auto position = [](const File& file) { return file.record.position(); };
  if (!std::ranges::is_sorted(files, {}, position)) std::ranges::sort(files, {}, position);
  const progress::SentFile& first = files.front().record;
  LineBatch all;
  all.id = fmt::format("cli-{:016x}{:016x}", first.begun_ns(), first.bundle());
  all.has_lost_files = files.size() < first.bundle_files();
  for (File& file : files) {
    LineBatch& batch = file.batch;
    for (std::size_t event = 0; event < batch.event_count(); ++event)
      all.events.push_back(all.lines() + batch.line_of(event));
    all.body += batch.body;
    all.numbers.insert(all.numbers.end(), batch.numbers.begin(), batch.numbers.end());
    LineBatch::File& added = all.files.emplace_back(std::move(batch.files.front()));
    added.end_line = all.lines();
    added.end_byte = all.body.size();
  }
  return send_(std::move(files.front().labels), std::move(all), first.bundle());
}

}  // namespace lynxdb::cli
