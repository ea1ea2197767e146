// Validates definitions. Needs no server.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "services/catalog/kind.h"

namespace lynxdb::catalog {

struct Definition {
  const Kind* kind = nullptr;
  std::string name{};
  std::string text{};  // As written, with its comments.
  std::vector<std::string> warnings{};
};

// Errors: kNotFound.
Result<const Kind*> find_kind(Kinds kinds, std::string_view name);

// The first top-level key that is a kind decides the document's kind. Errors: kInvalidArgument.
Result<Definition> read_definition(Kinds kinds, const DocumentText& document);

struct SourceFile {
  std::string path;
  std::string text;
  std::string dialect{};  // For its groups of alert rules that name none. Their texts then do.
};

struct CheckedFiles {
  std::vector<Definition> definitions;
  std::vector<Error> errors;  // "PATH:LINE: ...", one per invalid document, up to 100.
};

// Stops at the first definition beyond its kind's quota (kConflict), and once base::must_stop().
CheckedFiles check_files(Kinds kinds, std::span<const SourceFile> files);

// kCancelled.
Error abandoned_request();

}  // namespace lynxdb::catalog
