#include "ingest/follow/rotated_names.h"

#include <algorithm>
#include <array>

#include "ingest/follow/file_names.h"
#include "ingest/follow/path_words.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::follow {
namespace {

bool is_backup_word(std::string_view word) {
  constexpr std::array<std::string_view, 14> kWords = {
      "old",    "older", "prev", "previous", "last",  "bak",      "bk",
      "backup", "copy",  "orig", "save",     "saved", "archived", "rotated"};
  return std::ranges::any_of(
      kWords, [word](std::string_view known) { return base::equal_ignoring_case(word, known); });
}

// What a rotation has added to a name.
struct Stamp {
  std::string mask;
  std::size_t numbers = 0;  // Months and weekdays count.
  bool has_long_number = false;
  bool has_calendar_part = false;  // A year, a month or a weekday.
  bool has_words = false;
  bool has_other_words = false;  // Than those for backups.

  bool is_date() const { return has_long_number || (numbers > 1 && has_calendar_part); }

  void add_number(std::string_view word) {
    ++numbers;
    mask += word.size() <= 3 ? '#' : '%';
    has_long_number |= word.size() >= 8 && std::ranges::all_of(word, base::is_digit);
    has_calendar_part |= (word.size() == 4 || word.size() == 6) && word.starts_with("20");
  }

  void add_text(std::string_view word) {
    if (is_month_or_weekday(word)) {
      ++numbers;
      mask += '@';
      has_calendar_part = true;
      return;
    }
    mask += word;
    if (!base::is_alpha(word.front()) || word == "T" || word == "Z" || word == "UTC") return;
    has_words = true;
    has_other_words |= !is_backup_word(word);
  }
};

Stamp read_stamp(std::string_view text) {
  Stamp stamp;
  for (const PathWord& word : split_path(text)) {
    if (word.is_number)
      stamp.add_number(word.text);
    else
      stamp.add_text(word.text);
  }
  return stamp;
}

std::size_t find_log_stem(std::string_view name, std::string_view log_name) {
  for (const std::string_view part : {log_name, log_stem(log_name)})
    for (std::size_t at = name.find(part); at != std::string_view::npos;
         at = name.find(part, at + 1))
      if (is_word_boundary(name, at) && is_word_boundary(name, at + part.size())) return at;
  return std::string_view::npos;
}

// Masks dates, and on request folders named only by numbers. Folders of the log's own path are
// kept.
std::string masked_directory(std::string_view directory, std::string_view log_directory,
                             bool masks_counters) {
  std::string mask;
  std::string folder;
  std::string undated;
  for (const PathWord& word : split_path(directory)) {
    folder += word.text;
    undated += word.is_date ? "#" : word.text;
    if (word.text != "/") continue;
    const Stamp stamp = read_stamp(folder);
    if (log_directory.find("/" + folder) != std::string_view::npos)
      mask += folder;
    else
      mask += masks_counters && !stamp.has_words ? stamp.mask : undated;
    folder.clear();
    undated.clear();
  }
  return mask;
}

std::string scheme_of(std::string_view path, std::string_view log_path, bool masks_counters) {
  const std::string_view name = without_compression_suffix(file_name_of(path));
  const std::string_view log_name = file_name_of(log_path);
  const std::string directory =
      masked_directory(directory_of(path), directory_of(log_path), masks_counters);
  const std::size_t at = find_log_stem(name, log_name);
  if (at == std::string_view::npos) return directory + read_stamp(name).mask;
  return directory + read_stamp(name.substr(0, at)).mask + '*' +
         read_stamp(name.substr(at + log_stem(log_name).size())).mask;
}

}  // namespace

std::string_view log_stem(std::string_view name) {
  const std::size_t dot = name.rfind('.');
  const bool has_extension = dot != std::string_view::npos && dot > 0 &&
                             std::ranges::any_of(name.substr(dot), base::is_alpha);
  return has_extension ? name.substr(0, dot) : name;
}

bool has_date(std::string_view name) { return read_stamp(name).is_date(); }

std::string masked_name(std::string_view name) {
  return read_stamp(without_compression_suffix(name)).mask;
}

NameKind classify_name(std::string_view name, std::string_view log_name) {
  name = without_compression_suffix(name);
  const std::size_t at = find_log_stem(name, log_name);
  if (at == std::string_view::npos) return NameKind::kOther;
  const std::size_t stem_bytes = log_stem(log_name).size();
  const std::string_view extension = log_name.substr(stem_bytes);
  std::string added(name.substr(at + stem_bytes));
  if (const std::size_t found = added.rfind(extension); found != std::string_view::npos)
    added.erase(found, extension.size());
  const Stamp stamp = read_stamp(added.append(".").append(name.substr(0, at)));
  // `worker-2` is no extension of `worker`, but `worker.2` is.
  const bool is_extended = name.size() > log_name.size() && name.starts_with(log_name) &&
                           is_word_boundary(name, log_name.size()) &&
                           (!extension.empty() || name[log_name.size()] == '.');
  if (stamp.has_words && !stamp.has_other_words) return NameKind::kExtended;
  if (stamp.has_words || stamp.numbers == 0)
    return is_extended ? NameKind::kExtended : NameKind::kOther;
  return is_extended || stamp.is_date() ? NameKind::kRotation : NameKind::kNumbered;
}

bool has_backup_suffix(std::string_view path) {
  const std::string_view name = file_name_of(without_rotation_suffix(path));
  const std::size_t at = name.find_last_of(".-_");
  if (at == std::string_view::npos) return name.ends_with('~');
  const std::string_view word = name.substr(at + 1);
  return name.ends_with('~') || is_backup_word(word.substr(0, word.find_first_of("0123456789")));
}

std::string rotation_scheme(std::string_view path, std::string_view log_path) {
  // If the name tells the generations apart, a numbered folder is more likely an instance's.
  const bool keeps_name = without_compression_suffix(file_name_of(path)) == file_name_of(log_path);
  return scheme_of(path, log_path, keeps_name);
}

std::string loose_rotation_scheme(std::string_view path, std::string_view log_path) {
  return scheme_of(path, log_path, true);
}

}  // namespace lynxdb::follow
