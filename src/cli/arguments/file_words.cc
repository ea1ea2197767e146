#include "cli/arguments/file_words.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <span>
#include <system_error>
#include <utility>
#include <vector>

#include "platform/s3/bucket_reader.h"
#include "query/files/listing.h"

namespace lynxdb::cli {
namespace {

// Whether a glob may have made both: a.log and b.log, app.log and app.log.1.
bool is_sibling(const std::filesystem::path& file, const std::filesystem::path& other) {
  return file.parent_path() == other.parent_path() &&
         ((file.has_extension() && file.extension() == other.extension()) ||
          other.filename().string().starts_with(file.filename().string()));
}

// `count -f *.log`: there is no query, and none is needed.
bool are_all_files(std::span<const std::string> words, const std::vector<std::string>& files) {
  if (files.empty()) return false;
  if (s3::is_bucket_url(files.back()) && std::ranges::all_of(words, s3::is_bucket_url)) return true;
  if (!std::ranges::all_of(words, names_file)) return false;
  return words.size() > 1 || (words.size() == 1 && is_sibling(files.back(), words[0]));
}

bool is_count(const std::string& word) {
  return word.find_first_not_of("0123456789") == std::string::npos;
}

Error no_such_file(const std::string& word) {
  if (const Result<> local = query::refuse_url(word); !local) return local.error();
  return {ErrorCode::kInvalidArgument, "no file '" + word + "'",
          "if it is a part of the query, put quotes around the whole query"};
}

}  // namespace

Result<> require_local_path(std::string_view taker, std::string_view path) {
  const std::string scheme(query::url_scheme(path));
  if (scheme.empty()) return {};
  return Error{ErrorCode::kInvalidArgument,
               std::string(taker) + ": " + scheme + ":// URLs are not supported here",
               scheme == "file" ? "use the path without file://"
               : taker == "--output" && scheme == "s3"
                   ? "to write events to a bucket: lynxdb export 'SEARCH' -o s3://BUCKET/PREFIX"
               : taker == "--data-dir"
                   ? "use a local path; to keep events in a bucket, set storage.s3_bucket"
                   : "use a local path, and copy the data with a tool such as "
                     "aws s3 cp or curl"};
}

bool looks_like_path(const std::string& word) {
  if (s3::is_bucket_url(word)) return true;
  return word.find_first_of("./") != std::string::npos &&
         word.find_first_of(" =<>|\"'(") == std::string::npos;
}

bool names_file(const std::string& word) {
  if (word == "-") return true;
  std::error_code unreadable;
  if (std::filesystem::exists(word, unreadable)) return true;
  return word.find_first_of("*?[") != std::string::npos && looks_like_path(word) &&
         !s3::is_bucket_url(word) && query::list_places({word}).has_value();
}

void take_lone_files(Arguments& arguments, std::size_t words_max) {
  std::vector<std::string>& words = arguments.positionals;
  const bool has_count = words_max == 2 && !words.empty() && is_count(words.front());
  const auto first = words.begin() + (has_count ? 1 : 0);
  const auto is_file = [](const std::string& word) {
    std::error_code unreadable;
    return looks_like_path(word) && names_file(word) &&
           !std::filesystem::is_directory(word, unreadable);
  };
  if (!std::all_of(first, words.end(), is_file)) return;
  std::move(first, words.end(), std::back_inserter(arguments.files));
  words.erase(first, words.end());
}

Result<> take_files(Arguments& arguments, std::size_t words_max, bool needs_words) {
  std::vector<std::string>& words = arguments.positionals;
  if (words_max == 2 && !words.empty() && !is_count(words.front())) words_max = 1;
  // Of `sample 3 -f *.log`, the number stays.
  const auto counts = static_cast<std::ptrdiff_t>(words_max - 1);
  if (!needs_words && !words.empty()) {
    const std::span<const std::string> rest(words.begin() + counts, words.end());
    if (are_all_files(rest, arguments.files)) {
      std::ranges::copy(rest, std::back_inserter(arguments.files));
      words.erase(words.begin() + counts, words.end());
    }
  }
  if (words.size() <= words_max) return {};
  std::vector<std::string> files;
  std::vector<std::string> others;
  // The query comes first; only behind `-f *.log` it comes last.
  const bool query_first = arguments.files.empty();
  for (const std::string& word : words) {
    const bool is_query = query_first && others.size() < words_max;
    (!is_query && (names_file(word) || s3::is_bucket_url(word)) ? files : others).push_back(word);
  }
  // `-f *.log s3://bucket/key` searches for the URL.
  if (others.empty() && !query_first && s3::is_bucket_url(files.back()) &&
      !s3::is_bucket_url(arguments.files.back())) {
    others.push_back(std::move(files.back()));
    files.pop_back();
  }
  if (others.empty())
    return Error{ErrorCode::kInvalidArgument, "no query given, only files",
                 "if the query is also the name of a file, write it before --file"};
  if (others.size() > words_max) {
    const auto missing = std::find_if(others.begin() + static_cast<std::ptrdiff_t>(words_max),
                                      others.end(), looks_like_path);
    if (missing != others.end()) return no_such_file(*missing);
    return {};
  }
  std::ranges::move(files, std::back_inserter(arguments.files));
  words = std::move(others);
  return {};
}

}  // namespace lynxdb::cli
