#include "cli/definitions/definition_files.h"

#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <set>
#include <system_error>
#include <utility>

#include "platform/base/text.h"
#include "query/spl2/dialect.h"
#include "services/catalog/splunk_conf.h"

namespace lynxdb::cli {
namespace {

constexpr std::size_t kDefinitionFilesBytesMax = std::size_t{4} << 20U;

bool is_definition_path(const std::string& path) {
  return path.ends_with(".yaml") || path.ends_with(".yml") || path.ends_with(".json") ||
         catalog::is_splunk_conf(path);
}

Error unreadable_definitions(const std::string& path, const std::error_code& why) {
  return Error{ErrorCode::kInvalidArgument, "cannot read " + path + ": " + why.message()};
}

Error oversized_definitions(const std::string& path) {
  return Error{ErrorCode::kInvalidArgument, path + ": the definition files exceed 4 MB",
               "keep definitions in their own directory, or apply them in several steps"};
}

// Nothing unreadable is skipped: --prune would take its definitions for deleted.
struct DefinitionFinder {
  std::vector<catalog::SourceFile> files;
  std::set<std::filesystem::path> visited;  // Links can form cycles.
  std::vector<std::string> in_upper_case;   // Skipped only for the case of their names.
  std::size_t bytes = 0;

  Result<> add(const std::string& path, bool is_named) {
    std::error_code failure;
    const std::filesystem::file_status status = std::filesystem::status(path, failure);
    if (failure) return unreadable_definitions(path, failure);
    const bool is_wanted = is_regular_file(status) && is_definition_path(path);
    if (!is_named && !is_wanted && !is_directory(status)) {
      if (is_regular_file(status) && is_definition_path(base::lower_case(path)))
        in_upper_case.push_back(path);
      return {};
    }
    const std::filesystem::path target = std::filesystem::canonical(path, failure);
    if (!failure && !visited.insert(target).second) return {};
    if (is_directory(status)) return add_directory(path);
    std::string text = TRY(read_definition_file(path));
    bytes += path.size() + text.size();
    if (bytes > kDefinitionFilesBytesMax) return oversized_definitions(path);
    files.push_back({path, std::move(text)});
    return {};
  }

  Result<> add_directory(const std::string& path) {
    std::error_code failure;
    std::set<std::string> entries;
    for (std::filesystem::directory_iterator entry(path, failure), end; !failure && entry != end;
         entry.increment(failure))
      if (!entry->path().filename().string().starts_with('.')) entries.insert(entry->path());
    if (failure) return unreadable_definitions(path, failure);
    for (const std::string& entry : entries) TRY(add(entry, false));
    return {};
  }
};

}  // namespace

Result<std::string> read_definition_file(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string text;
  std::array<char, 4096> block{};
  while (file) {
    file.read(block.data(), block.size());
    text.append(block.data(), static_cast<std::size_t>(file.gcount()));
    if (text.size() > kDefinitionFilesBytesMax) return oversized_definitions(path);
  }
  if (!file.eof()) return unreadable_definitions(path, {errno, std::generic_category()});
  return text;
}

std::optional<DefinitionFiles> load_definitions(const Console& console,
                                                std::span<const std::string> paths,
                                                const std::string& dialect) {
  if (!spl2::dialect_named(dialect)) {
    console.error("--dialect must be logql, splunk or lynxdb");
    return std::nullopt;
  }
  DefinitionFinder finder;
  for (const std::string& path : paths) {
    const Result<> added = finder.add(path, true);
    if (added) continue;
    console.error(added.error());
    return std::nullopt;
  }
  for (const std::string& path : finder.in_upper_case)
    console.print("warning: " + path + " is skipped; to include it, rename it in lower case");
  const catalog::ConfReport report = catalog::convert_splunk_confs(finder.files);
  for (const std::string& warning : report.warnings) console.print("warning: " + warning);
  for (catalog::SourceFile& file : finder.files) file.dialect = dialect;
  catalog::CheckedFiles checked = check_files(catalog::builtin_kinds(), finder.files);
  for (const Error& error : checked.errors) console.error(error);
  if (!checked.errors.empty()) return std::nullopt;
  return DefinitionFiles{std::move(finder.files), std::move(checked.definitions),
                         report.invalid_stanzas};
}

}  // namespace lynxdb::cli
