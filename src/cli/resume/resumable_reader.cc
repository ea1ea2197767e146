#include "cli/resume/resumable_reader.h"

#include <fmt/format.h>

#include <utility>

#include "data/event/value.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "platform/base/random_id.h"
#include "platform/io/whole_file.h"

namespace lynxdb::cli {
namespace {

constexpr std::uint64_t kProgressVersion = 1;
constexpr std::uint64_t kProgressBytesMax = std::uint64_t{1} << 30U;

void put_pending(const follow::Batch& batch, std::string& out) {
  for (const std::string* text : {&batch.id, &batch.source, &batch.text})
    base::put_string(*text, out);
  for (const std::uint64_t offset : {batch.begin, batch.end}) base::put_varint(offset, out);
  for (const std::int64_t time : {batch.modified_ns, batch.created_ns}) base::put_fixed(time, out);
  for (const auto& [name, value] : batch.labels) {
    base::put_string(name, out);
    base::put_string(value, out);
  }
}

follow::Batch take_pending(base::ByteReader& in) {
  follow::Batch batch;
  for (std::string* text : {&batch.id, &batch.source, &batch.text}) *text = in.string();
  for (std::uint64_t* offset : {&batch.begin, &batch.end}) *offset = in.varint();
  for (std::int64_t* time : {&batch.modified_ns, &batch.created_ns})
    *time = in.fixed<std::int64_t>();
  while (in.remaining() > 0) {
    const std::string_view name = in.string();
    batch.labels.emplace_back(name, in.string());
  }
  return batch;
}

}  // namespace

ResumableReader::ResumableReader(Options options, io::FileSystem& files, const base::Clock& clock)
    : options_(std::move(options)), files_(files), clock_(clock) {}

Result<> ResumableReader::resume() {
  const std::string path = options_.directory + "/progress";
  const Result<std::string> bytes = io::read_file(files_, path, kProgressBytesMax);
  if (!bytes.has_value())
    return bytes.error().code == ErrorCode::kNotFound ? Result<>() : bytes.error();
  Error damaged{ErrorCode::kCorruption, path + " is damaged",
                "remove its directory to start over, which sends everything again"};
  base::ByteReader in(*bytes);
  const auto checksum = in.fixed<std::uint32_t>();
  if (in.remaining() == 0 ||
      checksum != base::crc32c(std::string_view(*bytes).substr(sizeof checksum)))
    return damaged;
  if (in.varint() > kProgressVersion) return base::too_new(path);
  cursor_ = in.string();
  if (in.remaining() == 0 && !in.failed()) return {};
  std::string next(in.string());
  follow::Batch batch = take_pending(in);
  if (in.failed()) return damaged;
  return deliver(batch, std::move(next), true);
}

Result<> ResumableReader::save(const follow::Batch* batch, const std::string& next) {
  std::string bytes;
  base::put_varint(kProgressVersion, bytes);
  if (batch != nullptr) base::put_string(cursor_, bytes);
  base::put_string(next, bytes);
  if (batch != nullptr) put_pending(*batch, bytes);
  std::string checksum;
  base::put_fixed(base::crc32c(bytes), checksum);
  return io::replace_file(files_, options_.directory + "/progress", bytes.insert(0, checksum));
}

Result<> ResumableReader::advance(std::string next) {
  TRY(save(nullptr, next));
  cursor_ = std::move(next);
  return {};
}

Result<> ResumableReader::send(follow::Batch batch, std::string next) {
  options_.unconfirmed = Unconfirmed::kStop;
  batch.id = "resume-" + base::random_id();
  return deliver(batch, std::move(next), false);
}

Result<> ResumableReader::deliver(follow::Batch& batch, std::string next, bool may_be_stored) {
  for (;; may_be_stored = true) {
    if (may_be_stored) {
      const Result<std::chrono::nanoseconds> window = options_.dedup_window();
      if (!window) {
        TRY(options_.await_retry({.reason = window.error().message}));
        continue;
      }
      // The margin covers the time that the request takes.
      if (clock_.wall_ns() - batch.created_ns >= window->count() / 10 * 9) {
        if (TRY(decide(batch, next)) == Unconfirmed::kSkip) break;
        may_be_stored = false;
      }
    }
    if (!may_be_stored) {
      batch.created_ns = clock_.wall_ns();
      TRY(save(&batch, next));
    }
    const std::optional<FollowDelivery::Failure> failure = options_.attempt(batch);
    if (!failure) break;
    TRY(options_.await_retry(*failure));
  }
  return advance(std::move(next));
}

Result<Unconfirmed> ResumableReader::decide(const follow::Batch& batch, const std::string& next) {
  Unconfirmed choice = options_.unconfirmed;
  if (choice == Unconfirmed::kStop && options_.reconcile)
    choice = TRY(options_.reconcile(cursor_, next));
  if (choice != Unconfirmed::kStop) return choice;
  const std::string copy = options_.directory + "/unconfirmed.txt";
  TRY(io::replace_file(files_, copy, batch.text));
  std::string sent;
  event::append_timestamp(batch.created_ns, sent);
  return Error{ErrorCode::kConflict,
               fmt::format("a batch from {} was sent at {} and never confirmed; the server may no "
                           "longer recognise a retry (ingest.dedup_window)",
                           batch.source, sent),
               fmt::format("search for the events in {}, then run the command once with "
                           "--unconfirmed skip if they are stored, or --unconfirmed resend if not",
                           copy)};
}

}  // namespace lynxdb::cli
