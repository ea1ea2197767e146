#include "storage/store/grouping/stream_choice.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "platform/base/hash.h"
#include "platform/base/text.h"

namespace lynxdb::storage {
namespace {

constexpr std::size_t kChoiceSampleRows = 6144;
constexpr std::size_t kChoiceRowsMin = 1024;
constexpr std::size_t kSurveyRows = 256;
constexpr std::size_t kLabelsMax = 24;
constexpr std::size_t kManyKeyValues = 2048;
// Of those that the sample has three times or more.
constexpr std::size_t kFewShapes = 24;
constexpr std::size_t kManyShapes = 96;
constexpr std::size_t kVeryManyShapes = 320;
constexpr double kOtherNameWeight = 0.5;

// Spread over all rows, in random order: neighbours in time have too much in common.
std::vector<RowRef> shuffled_sample(std::span<const RowRef> rows) {
  const std::size_t count = std::min(rows.size(), kChoiceSampleRows);
  std::vector<RowRef> sample(count);
  for (std::size_t i = 0; i < count; ++i) {
    const std::uint64_t random = base::mix64(i + 1);
    sample[i] = rows[i * rows.size() / count + random % (rows.size() / count)];
    std::swap(sample[i], sample[(random >> 32U) % (i + 1)]);
  }
  return sample;
}

// People filter by these fields, so it is worth more to keep their values apart.
double name_weight(std::string_view field) {
  const std::string name = base::lower_case(field);
  const auto has = [&](std::string_view word) { return name.find(word) != std::string::npos; };
  constexpr std::array kPrograms = {"service", "app", "source", "container", "program", "job"};
  constexpr std::array kMachines = {"host", "pod", "instance"};
  if (has("level") || has("severity")) return 0;  // It follows from the shape, but is no origin.
  if (std::ranges::any_of(kPrograms, has)) return 1;
  return std::ranges::any_of(kMachines, has) ? 0.75 : kOtherNameWeight;
}

// A field's value, or the row's set of fields where it has none; or only that set; or the shape.
struct StreamKey {
  RowKeys* keys;
  std::optional<RowKeys::Field> field{};
  bool is_shape = false;

  std::uint64_t operator()(const RowRef& row) {
    if (is_shape) return keys->shape(row);
    const std::uint64_t hash = field ? field->hash(row) : 0;
    return hash != 0 ? hash : keys->schema(row);
  }
};

struct StreamCandidate {
  StreamKey key;
  StreamMap map;
  double score = 0;
};

// Bits that a row's stream tells about its shape; 0 unless shapes mostly keep to one stream.
double separation(const StreamNumbers& streams, std::span<const std::uint64_t> shapes) {
  std::array<std::size_t, 256> counts{};
  std::unordered_map<std::uint64_t, std::uint8_t> last_stream;
  double pairs = 0;
  double together = 0;
  for (std::size_t i = 0; i < streams.size(); ++i) {
    ++counts[streams[i]];
    const auto [last, is_new] = last_stream.try_emplace(shapes[i], streams[i]);
    if (is_new) continue;
    ++pairs;
    together += std::exchange(last->second, streams[i]) == streams[i] ? 1 : 0;
  }
  double by_chance = 0;
  double bits = 0;
  for (const std::size_t count : counts) {
    const double share = static_cast<double>(count) / static_cast<double>(streams.size());
    by_chance += share * share;
    bits -= count == 0 ? 0 : share * std::log2(share);
  }
  constexpr double kBitsMin = 0.3;
  constexpr double kAgreementMin = 0.6;
  if (bits < kBitsMin || 8 * pairs < static_cast<double>(streams.size())) return 0;
  const double agreement = (together / pairs - by_chance) / (1 - by_chance);  // Cohen's kappa.
  return agreement < kAgreementMin ? 0 : agreement * bits;
}

class StreamChooser {
 public:
  StreamChooser(RowKeys& keys, std::span<const RowRef> rows, std::size_t rows_min)
      : keys_(keys),
        rows_(rows),
        sample_(shuffled_sample(rows)),
        learned_rows_(sample_.size() * 2 / 3),
        sample_rows_min_((rows_min * learned_rows_ + rows.size() - 1) / rows.size()),
        labels_(keys.survey(std::span(sample_).first(kSurveyRows))) {
    std::ranges::stable_partition(
        labels_, [](const auto& name) { return name_weight(name) > kOtherNameWeight; });
    labels_.resize(std::min(labels_.size(), kLabelsMax));
    RowKeys::Field raw = keys.field(event::kRaw);
    for (const RowRef& row : sample_) {
      shapes_.push_back(keys_.shape(row));
      const event::ValueView line = raw.value(row);
      line_bytes_.push_back(line.type() == event::Type::kString ? line.as_string().size() : 0);
    }
  }

  StreamNumbers choose(ShapeAsKey shape);

 private:
  std::uint8_t stream_of(StreamCandidate& candidate, const RowRef& row) {
    const std::optional<std::uint8_t> known = candidate.map.of_key(candidate.key(row));
    return known ? *known : candidate.map.of_shape(keys_.shape(row));
  }
  std::size_t common_shapes() const;
  void consider(StreamKey key, double weight, std::size_t values_max);
  double split_id_bytes(std::span<const RowRef> rows);
  bool splits_ids();

  RowKeys& keys_;
  const std::span<const RowRef> rows_;
  const std::vector<RowRef> sample_;
  const std::size_t learned_rows_;  // The rest of the sample tests what was learned from these.
  const std::size_t sample_rows_min_;
  std::vector<std::string> labels_;
  std::vector<std::uint64_t> shapes_;    // Of the sample.
  std::vector<std::size_t> line_bytes_;  // Of the sample.
  std::optional<StreamCandidate> best_;
};

std::size_t StreamChooser::common_shapes() const {
  constexpr std::size_t kRowsMin = 3;
  std::unordered_map<std::uint64_t, std::size_t> counts;
  std::size_t common = 0;
  for (const std::uint64_t shape : shapes_) common += ++counts[shape] == kRowsMin ? 1 : 0;
  return common;
}

void StreamChooser::consider(StreamKey key, double weight, std::size_t values_max) {
  std::vector<KeyedShape> learned;
  std::unordered_set<std::uint64_t> values;
  for (std::size_t i = 0; i < learned_rows_; ++i) {
    learned.push_back({key(sample_[i]), shapes_[i], line_bytes_[i]});
    values.insert(learned.back().key);
    if (values.size() > std::min(values_max, learned_rows_ / 2)) return;
  }
  if (values.size() < 2) return;
  StreamCandidate candidate{std::move(key), StreamMap(learned, sample_rows_min_)};
  // Placing unknown keys by their shape would make any key look good.
  StreamNumbers streams;
  for (std::size_t i = learned_rows_; i < sample_.size(); ++i) {
    const auto anywhere = [&] { return *candidate.map.of_key(learned[i - learned_rows_].key); };
    streams.push_back(candidate.map.of_key(candidate.key(sample_[i])).value_or(anywhere()));
  }
  candidate.score = weight * separation(streams, std::span(shapes_).subspan(learned_rows_));
  if (candidate.score > (best_ ? best_->score : 0)) best_ = std::move(candidate);
}

// For each row, the bytes of ids that an earlier row has too, but in another stream.
double StreamChooser::split_id_bytes(std::span<const RowRef> rows) {
  constexpr std::size_t kIdBytesMin = 12;
  StreamNumbers streams;
  for (const RowRef& row : rows) streams.push_back(stream_of(*best_, row));
  std::size_t bytes = 0;
  for (const std::string& name : labels_) {
    RowKeys::Field field = keys_.field(name);
    std::unordered_map<std::string_view, std::uint64_t> seen_in;
    std::size_t split_bytes = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const event::ValueView value = field.value(rows[i]);
      if (value.type() != event::Type::kString || value.as_string().size() < kIdBytesMin) continue;
      std::uint64_t& mask = seen_in[value.as_string()];
      const std::uint64_t bit = std::uint64_t{1} << (streams[i] % 64);
      if (mask != 0 && (mask & bit) == 0) split_bytes += value.as_string().size();
      mask |= bit;
    }
    // Few values cost a small dictionary in each stream.
    if (seen_in.size() > rows.size() / 32) bytes += split_bytes;
  }
  return static_cast<double>(bytes) / static_cast<double>(rows.size());
}

// Whether ids that repeat within moments, such as those of traces, would be stored in many streams.
bool StreamChooser::splits_ids() {
  constexpr double kBytesMax = 2;
  const std::size_t count = sample_.size() / 3;
  const double lost = split_id_bytes(rows_.subspan((rows_.size() - count) / 2, count)) -
                      split_id_bytes(std::span(sample_).first(count));
  return lost > kBytesMax;
}

// Grouping costs two or three bytes a row in times, ids and log offsets. A field that names the
// origin repays that, since queries skip its other values. Any other key needs many shapes.
StreamNumbers StreamChooser::choose(ShapeAsKey shape) {
  const std::size_t shapes = common_shapes();
  if (shapes < kFewShapes) return {};
  consider({&keys_}, 1, kManyKeyValues);
  for (const std::string& name : labels_) {
    if (const double weight = name_weight(name); weight > kOtherNameWeight)
      consider({&keys_, keys_.field(name)}, weight, kManyKeyValues);
    else if (weight > 0 && shapes >= kManyShapes)
      consider({&keys_, keys_.field(name)}, weight, 2 * kStreamsMax);
  }
  const bool is_of_origins = best_.has_value();
  if (!best_ && shape == ShapeAsKey::kYes && shapes >= kVeryManyShapes)
    consider({.keys = &keys_, .is_shape = true}, 1, kManyKeyValues);
  // Many shapes of different programs gain more than any id can lose.
  if (!best_ || ((!is_of_origins || shapes < kManyShapes) && splits_ids())) return {};
  StreamNumbers streams(rows_.size());
  for (std::size_t i = 0; i < rows_.size(); ++i) streams[i] = stream_of(*best_, rows_[i]);
  return streams;
}

}  // namespace

StreamNumbers choose_streams(RowKeys& keys, std::span<const RowRef> rows, std::size_t rows_min,
                             ShapeAsKey shape) {
  if (rows.size() < kChoiceRowsMin) return {};
  return StreamChooser(keys, rows, rows_min).choose(shape);
}

}  // namespace lynxdb::storage
