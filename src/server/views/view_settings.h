// What a request changes in a view, and the definition that results.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "services/catalog/definition.h"

namespace lynxdb::server {

// What is not set stays as it is.
struct ViewSettings {
  std::string name{};
  std::optional<std::string> query{};
  std::optional<std::string> retention{};  // Empty: forever.
  std::optional<std::uint64_t> groups_max{};
  std::optional<bool> is_paused{};
  std::optional<bool> is_shared{};
  bool is_forced = false;  // The query may lose history.
  bool has_partition_by = false;
};

// The bodies of POST /views and PATCH /views/{name}. Errors: kParse, kInvalidArgument.
Result<ViewSettings> read_new_view(std::string_view body);
Result<ViewSettings> read_view_patch(std::string_view name, std::string_view body);

// `stored` is the current text, or empty for a new view. It is kept if no setting changes.
// Errors: kInvalidArgument.
Result<catalog::Definition> define_view(const ViewSettings& settings, const std::string& stored);

}  // namespace lynxdb::server
