#include "ingest/core/bundle_parser.h"

#include <string>
#include <unordered_set>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/parse/field_edits.h"
#include "data/event/parse/label_column.h"
#include "platform/base/numbers.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::ingest {
namespace {

// With the space behind it.
std::optional<std::uint64_t> take_header_number(std::string_view& header) {
  if (!header.contains(' ')) return std::nullopt;
  return base::to_number<std::uint64_t>(base::take_until(header, ' '));
}

// The beginning tells how to read all of it.
event::InputTraits traits_of(event::TimeProbe& probe, const BundledFile& file) {
  constexpr std::size_t kSampleBytes = std::size_t{64} << 10U;
  event::InputTraits traits = probe.traits_of(file.lines.substr(0, kSampleBytes), file.written_ns);
  traits.is_request = !file.written_ns;
  if (traits.has_clocks && file.lines.size() > kSampleBytes)
    probe.set_last_clock(traits, *probe.last_time(file.lines, traits, traits.first_time_ns));
  if (file.clock_jump_ns) probe.set_clock_jump(traits, *file.clock_jump_ns);
  return traits;
}

// concat() spells out dictionaries, which would log a file's path with each of its events.
event::EventBatch concat_with_labels(const std::vector<event::EventBatch>& batches) {
  event::EventBatch all = event::concat(batches);
  for (const std::string_view name :
       {event::kSource, event::kSourcetype, event::kIndex, event::kHost, event::kAttachedNames}) {
    const event::ColumnPtr* const column = all.find(name);
    if (column == nullptr || (*column)->kind() != event::Kind::kString) continue;
    event::LabelColumn labels;
    for (std::size_t row = 0; row < all.rows(); ++row)
      (*column)->is_null(row) ? labels.append_null()
                              : labels.append((*column)->string_values()[row]);
    if (event::ColumnPtr made = labels.finish()) all.set(name, std::move(made));
  }
  return all;
}

BundleParser::Part join_parts(std::vector<BundleParser::Part> parts) {
  BundleParser::Part all;
  std::vector<Level10Reading> readings;
  std::vector<event::EventBatch> batches;
  for (BundleParser::Part& part : parts) {
    for (event::LineError& error : part.chunk.errors) {
      error.line += all.chunk.counts.events + all.chunk.counts.errors;
      all.chunk.errors.push_back(std::move(error));
    }
    all.chunk.oversized.append_range(part.chunk.oversized);
    all.chunk.counts += part.chunk.counts;
    if (part.chunk.batch.rows() == 0) continue;
    batches.push_back(std::move(part.chunk.batch));
    readings.push_back(std::move(part.level_10));
  }
  all.level_10 = join_readings(batches, readings);
  all.level_10.has_unknown_size |= all.level_10.extra_bytes != 0;
  all.chunk.batch = concat_with_labels(batches);
  return all;
}

}  // namespace

Result<std::vector<BundledFile>> split_bundle(std::string_view body) {
  constexpr std::size_t kFilesMax = 1000;
  constexpr std::size_t kSourceBytesMax = 256;
  constexpr std::uint64_t kLastNs = 9'000'000'000'000'000'000U;
  std::vector<BundledFile> files;
  while (!body.empty()) {
    if (files.size() == kFilesMax)
      return Error{ErrorCode::kInvalidArgument, "the body has more than 1000 files",
                   "send them in several requests"};
    std::string_view header = base::take_until(body, '\n');
    const std::optional<std::uint64_t> bytes = take_header_number(header);
    const std::optional<std::uint64_t> time = take_header_number(header);
    if (!bytes || !time || *bytes > body.size() || !body.substr(0, *bytes).ends_with('\n') ||
        *time > kLastNs || header.size() > kSourceBytesMax || !base::is_utf8(header))
      return Error{ErrorCode::kInvalidArgument,
                   "file " + std::to_string(files.size() + 1) + " of the body is malformed",
                   "send a line 'BYTES TIME SOURCE', and then that many bytes of whole lines"};
    files.push_back({header, std::nullopt, body.substr(0, *bytes)});
    if (*time > 0) files.back().written_ns = static_cast<std::int64_t>(*time);
    body.remove_prefix(*bytes);
  }
  return files;
}

BundleParser::BundleParser(Body body, std::vector<BundledFile> files,
                           const event::ParserOptions& options)
    : body_(std::move(body)),
      files_(std::move(files)),
      cells_max_(options.cells_max),
      has_source_(options.source.has_value()),
      parser_(std::in_place, options),
      probe_(std::in_place, options),
      moved_(options) {}

BundleParser::Part BundleParser::parse_next() {
  if (held_) return *std::exchange(held_, std::nullopt);
  BundledFile& file = files_[next_file_];
  const bool is_rest = traits_.has_value();
  if (!is_rest) traits_ = traits_of(*probe_, file);
  Part part{parser_->parse(file.lines, body_.bytes,
                           {.is_rest = is_rest,
                            .traits = &*traits_,
                            .time_before_ns = is_rest ? time_before_ns_ : std::nullopt})};
  event::ParsedChunk& chunk = part.chunk;
  time_before_ns_ = chunk.last_time_ns;
  part.level_10 = finish_chunk(chunk, file.lines.size() - chunk.rest.size());
  moved_.note(file.lines.substr(0, file.lines.size() - chunk.rest.size()), traits_->starts, chunk,
              part.level_10);
  has_exports_ |= chunk.exports.has_any;
  if (!has_source_ && !file.source.empty())
    chunk.batch.set(
        event::kSource,
        event::Column::strings(std::vector(chunk.batch.rows(), file.source), {body_.bytes}));
  file.lines = chunk.rest;
  if (file.lines.empty()) {
    ++next_file_;
    traits_.reset();
  }
  if (next_file_ == files_.size()) {
    parser_.reset();
    probe_.reset();
  }
  return part;
}

BundleParser::Part BundleParser::next() {
  Part part = files_.size() == 1 && files_[0].source.empty() ? parse_next() : join_next();
  // The columns of exports count towards the limit, so they move this cut and all later ones.
  has_other_cuts_ |= has_exports_ && has_more();
  has_other_cuts_ |= moved_.changes_parts(has_more());
  part.level_10.has_unknown_size |= moved_.has_any();
  part.level_10.differs = has_other_cuts_;
  return part;
}

BundleParser::Part BundleParser::join_next() {
  std::vector<Part> parts;
  std::unordered_set<std::string> names;
  std::size_t rows = 0;
  while (has_more()) {
    Part part = parse_next();
    rows += part.chunk.batch.rows();
    const event::ParsedChunk& chunk = part.chunk;
    for (const event::Field& field :
         (chunk.before_edits ? *chunk.before_edits : chunk.batch).fields())
      names.insert(field.name);
    names.erase(std::string(event::kOriginalTime));  // It depends on the clock.
    if (chunk.batch.find(event::kSource) != nullptr) names.emplace(event::kSource);
    if (!parts.empty() && rows * names.size() > cells_max_) {
      held_ = std::move(part);
      break;
    }
    parts.push_back(std::move(part));
  }
  return join_parts(std::move(parts));
}

}  // namespace lynxdb::ingest
