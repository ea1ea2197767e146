#include "ingest/follow/generations.h"

#include <algorithm>
#include <cstddef>
#include <cstdlib>

#include "ingest/follow/file_names.h"
#include "ingest/follow/log_file.h"
#include "ingest/follow/path_words.h"
#include "ingest/follow/rotated_names.h"
#include "ingest/follow/state.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::follow {
namespace {

// "9-9-" for "2026-01-31 ...".
std::string line_shape(std::string_view line) {
  constexpr std::size_t kParts = 4;
  std::string shape;
  for (std::size_t at = 0; at < line.size() && shape.size() < kParts; ++at) {
    const char c = line[at];
    const char part = base::is_digit(c) ? '9' : base::is_alpha(c) ? 'a' : c;
    if (static_cast<unsigned char>(c) >= ' ' && !shape.ends_with(part)) shape += part;
  }
  return shape;
}

std::set<std::string> line_shapes(std::string_view text) {
  std::set<std::string> shapes;
  while (!text.empty()) {
    const std::string_view line = base::take_until(text, '\n');
    if (!line.empty() && !base::is_space(line.front())) shapes.insert(line_shape(line));
  }
  return shapes;
}

bool has_similar_lines(const Candidate& file, const LogHistory& log) {
  const std::set<std::string> shapes = line_shapes(file.start());
  if (log.samples.empty()) return !shapes.empty();
  return std::ranges::any_of(log.samples, [&](const std::string& sample) {
    return std::ranges::any_of(line_shapes(sample),
                               [&](const std::string& shape) { return shapes.contains(shape); });
  });
}

bool is_copy_of_known_file(const Candidate& file, const LogHistory& log) {
  return std::ranges::any_of(log.samples, [&](std::string_view sample) {
    sample = sample.substr(0, std::min(kHeadBytes, file.start().size()));
    return has_time_of_day(sample) && file.start().starts_with(sample);
  });
}

enum class Place : std::uint8_t {
  kForeign,
  kBeside,  // Below the parent of the log's directory.
  kBelow,
  kKnown,  // The log's directory, or one that it has been rotated to.
};

Place place_of(std::string_view directory, const LogHistory& log) {
  const std::string_view home = directory_of(log.path);
  if (directory == home || log.archives.contains(directory)) return Place::kKnown;
  if (!directory.starts_with(home))
    return directory.starts_with(parent_of(home)) && !log.has_namesake ? Place::kBeside
                                                                       : Place::kForeign;
  for (; log.has_namesake && directory != home; directory = parent_of(directory))
    if (regular_file_at(std::string(directory).append(file_name_of(log.path))))
      return Place::kForeign;
  return Place::kBelow;
}

// A file that existed beside the earlier generations is another log.
bool is_born_in_time(const Candidate& file, const LogHistory& log) {
  if (file.born_ns == 0 || file.born_ns >= log.oldest_ns) return true;
  const bool is_replaced = log.live_born_ns >= file.modified_ns - kFileTimeSlackNs;
  return is_replaced && file.born_ns >= log.born_min_ns;
}

bool is_in_gap(const Candidate& file, const LogHistory& log) {
  return file.modified_ns >= log.last_read_ns - kFileTimeSlackNs &&
         (file.born_ns == 0 || file.born_ns >= log.last_read_ns - kReopenDelayNs);
}

// Whatever its name, it has the times of a generation: it was created after the last known write,
// and set aside by the time the current file was created.
bool was_set_aside(const Candidate& file, const LogHistory& log) {
  // A rename directly after a write gets the same time from the kernel.
  constexpr std::int64_t kTickNs = 10'000'000;
  if (log.schemes.empty() || file.born_ns == 0 || file.born_ns < log.last_read_ns ||
      file.born_ns >= log.live_born_ns)
    return false;
  return std::abs(file.modified_ns - log.live_born_ns) <= kTickNs ||
         (file.changed_ns > file.modified_ns &&
          file.modified_ns <= log.live_born_ns + kFileTimeSlackNs);
}

// It would be named like the log's known files if the number of its folder were a counter.
bool is_in_numbered_folder(const Candidate& file, const LogHistory& log) {
  return log.loose_schemes.contains(loose_rotation_scheme(file.path, log.path)) &&
         !regular_file_at(std::string(directory_of(file.path)).append(file_name_of(log.path)));
}

// For a name that is not built like those of the log's known files.
Verdict judge_unfamiliar(const Candidate& file, const LogHistory& log, NameKind kind) {
  const std::string_view name = file_name_of(file.path);
  const std::string_view log_name = file_name_of(log.path);
  if (!file.owner.empty() && file.owner != log_name && file.owner != log_stem(log_name))
    return Verdict::kUnrelated;
  const Place place = place_of(directory_of(file.path), log);
  const bool has_log_name = without_compression_suffix(name) == log_name;
  const bool is_near = place == Place::kKnown || place == Place::kBelow ||
                       (has_log_name && file.path.starts_with(directory_of(log.path)));
  const bool has_other_sign =
      (is_near && was_set_aside(file, log)) || is_in_numbered_folder(file, log);
  if (place == Place::kForeign && !has_other_sign) return Verdict::kUnrelated;

  const bool is_compressed = file.is_archive || without_compression_suffix(name) != name;
  const bool has_rotated_name =
      kind == NameKind::kRotation || (kind == NameKind::kNumbered && is_compressed);
  const bool is_plausible_place =
      place == Place::kKnown ||
      (log.schemes.empty() && (place == Place::kBelow || name.starts_with(log_name)));
  if (has_rotated_name && is_plausible_place && has_similar_lines(file, log))
    return Verdict::kGeneration;

  if (!is_in_gap(file, log)) return Verdict::kUnrelated;
  if (has_rotated_name && is_plausible_place) return Verdict::kDoubtful;
  const bool is_possible = has_rotated_name || has_other_sign || kind == NameKind::kExtended ||
                           (is_compressed && is_near && (has_log_name || !file.owner.empty())) ||
                           (kind == NameKind::kNumbered && log.schemes.empty()) ||
                           (log.has_irregular_names && place == Place::kKnown);
  if (!is_possible) return Verdict::kUnrelated;
  // Lines that cannot be seen rule nothing out.
  const bool may_have_its_lines =
      file.start().empty() || (has_similar_lines(file, log) && !is_copy_of_known_file(file, log));
  return may_have_its_lines ? Verdict::kDoubtful : Verdict::kUnrelated;
}

Verdict judge_by_name(const Candidate& file, const LogHistory& log) {
  const std::string_view name = file_name_of(file.path);
  const std::string_view log_name = file_name_of(log.path);
  // Files with numbers but without the log's name are usually the rotations of other logs.
  if (!log.has_irregular_names && name.find(log_stem(log_name)) == std::string_view::npos &&
      (!was_set_aside(file, log) || std::ranges::any_of(name, base::is_digit)))
    return Verdict::kUnrelated;
  const bool may_guess = log.has_gap && !file.is_matched;
  if (log.schemes.empty() && !may_guess) return Verdict::kUnrelated;

  const NameKind kind = classify_name(name, log_name);
  const bool is_familiar = log.schemes.contains(rotation_scheme(file.path, log.path));
  if (is_familiar && kind == NameKind::kRotation) return Verdict::kGeneration;
  if (!is_born_in_time(file, log)) return Verdict::kUnrelated;
  if (is_familiar && has_similar_lines(file, log)) return Verdict::kGeneration;
  if (!may_guess) return Verdict::kUnrelated;
  return is_familiar ? Verdict::kDoubtful : judge_unfamiliar(file, log, kind);
}

}  // namespace

void LogHistory::add_rotated(const std::string& rotated_path) {
  schemes.insert(rotation_scheme(rotated_path, path));
  loose_schemes.insert(loose_rotation_scheme(rotated_path, path));
  archives.emplace(directory_of(rotated_path));
  has_irregular_names |=
      classify_name(file_name_of(rotated_path), file_name_of(path)) <= NameKind::kExtended;
}

Verdict judge(const Candidate& file, const LogHistory& log) {
  if (file.modified_ns < log.oldest_ns) return Verdict::kUnrelated;
  if (!file.is_archive)
    return file.path == log.path ? Verdict::kUnrelated : judge_by_name(file, log);
  const bool is_possible = log.has_gap && !file.is_matched && is_in_gap(file, log) &&
                           judge_by_name(file, log) != Verdict::kUnrelated;
  return is_possible ? Verdict::kArchive : Verdict::kUnrelated;
}

Verdict judge_link_target(const Candidate& file, const LogHistory& log) {
  const std::vector<PathWord> words = split_path(without_rotation_suffix(file.path));
  const std::vector<PathWord> before = split_path(log.family);
  const std::vector<PathWord> after = split_path(log.new_target);
  if (file.is_matched || file.modified_ns < log.oldest_ns || words.size() != before.size())
    return Verdict::kUnrelated;
  // A number such as 2041 is a year only beside a month.
  const bool has_one_date_word = std::ranges::count(before, true, &PathWord::is_date) == 1;
  bool has_other_date = false;
  bool has_other_number = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i].text == before[i].text) continue;
    const bool is_lone_year = has_one_date_word && words[i].is_number && words[i].text.size() == 4;
    const bool is_date = words[i].is_date && before[i].is_date && !is_lone_year;
    // Any other number names an instance, unless the link has changed it or it follows the date.
    const bool may_count = words[i].is_number && before[i].is_number &&
                           ((after.size() == before.size() && after[i].text != before[i].text) ||
                            (i >= 2 && before[i - 2].is_date));
    if (!is_date && !may_count) return Verdict::kUnrelated;
    (is_date ? has_other_date : has_other_number) = true;
  }
  if (has_other_date && !has_other_number && !file.is_archive) return Verdict::kGeneration;
  if (!(has_other_date || has_other_number) || log.knows_new_target || !is_in_gap(file, log))
    return Verdict::kUnrelated;
  return file.is_archive ? Verdict::kArchive : Verdict::kDoubtful;
}

void LogNames::add(std::string_view name) {
  if (without_rotation_suffix(name) != name || has_date(name)) return;
  names_.emplace(name);
  names_.emplace(log_stem(name));
}

std::string_view LogNames::owner_of(std::string_view name) const {
  const std::string_view stem = log_stem(without_compression_suffix(name));
  for (std::size_t bytes = stem.size(); bytes > 1;) {
    --bytes;
    if (is_word_boundary(stem, bytes) && names_.contains(stem.substr(0, bytes)))
      return stem.substr(0, bytes);
  }
  return {};
}

bool has_time_of_day(std::string_view text) {
  for (std::size_t at = 1; at + 4 < text.size(); ++at)
    if (text[at] == ':' && text[at + 3] == ':' && base::is_digit(text[at - 1]) &&
        base::is_digit(text[at + 1]) && base::is_digit(text[at + 4]))
      return true;
  return false;
}

}  // namespace lynxdb::follow
