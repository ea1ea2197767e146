// Durations and sizes as logs write them, for toseconds() and tobytes(). A text that could mean two
// numbers, such as `1,500ms`, is none. Results are finite, and so is the work: long texts are none.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace lynxdb::spl2 {

// `900µs`, `1h2m3.5s`, `12 ms`, `1,5 s`, `[D+][HH:]MM:SS` or `PT1.5S`. Not a bare number.
std::optional<double> read_seconds(std::string_view text);
// `512B`, `1.5kB`, `2 MiB` or `3G`, rounded to whole bytes. Not a bare number.
std::optional<double> read_size_bytes(std::string_view text);

enum class Measure : std::uint8_t { kNone, kDuration, kSize };

// What most texts of a field are. `5m` counts as both, and a tie means durations.
class MeasureVote {
 public:
  // Looks at the first 64 only. A clock counts only below an hour, since it may be a time of day.
  void add(std::string_view text);
  bool is_full() const { return texts_ == 64; }
  Measure result() const;

 private:
  int texts_ = 0;
  int durations_ = 0;
  int sizes_ = 0;
};

// The function that makes numbers of them.
constexpr std::string_view conversion_of(Measure measure) {
  return measure == Measure::kDuration ? "toseconds" : "tobytes";
}

}  // namespace lynxdb::spl2
