// Finds, reads and validates the definition files that a command names.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cli/terminal/console.h"
#include "services/catalog/definition.h"

namespace lynxdb::cli {

struct DefinitionFiles {
  std::vector<catalog::SourceFile> files;
  std::vector<catalog::Definition> definitions;
  std::size_t invalid_stanzas = 0;  // Of Splunk's files. They were reported and left out.
};

// Directories are searched recursively for .yaml, .yml and .json files, skipping hidden entries.
// Empty after errors, which it prints. `dialect`: as in SourceFile.
std::optional<DefinitionFiles> load_definitions(const Console& console,
                                                std::span<const std::string> paths,
                                                const std::string& dialect = "");

// Errors: kInvalidArgument, also for a file that is too large.
Result<std::string> read_definition_file(const std::string& path);

}  // namespace lynxdb::cli
