// `savedsearch: NAME`: a saved search as a document. search_definitions.h says where it is stored.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "consensus/metadata/saved_search.h"
#include "services/catalog/kind.h"

namespace lynxdb::catalog {

extern const Kind kSearchKind;

struct SearchMember {
  std::string_view api_name;
  std::string_view key;  // In a document, where `view` would name another kind.
  std::string metadata::SavedSearch::* text;
  std::size_t bytes_max;
};

inline constexpr std::array kSearchMembers = {
    SearchMember{"name", "savedsearch", &metadata::SavedSearch::name, 128},
    SearchMember{"q", "query", &metadata::SavedSearch::query, 16U << 10U},
    SearchMember{"from", "from", &metadata::SavedSearch::from, 128},
    SearchMember{"to", "to", &metadata::SavedSearch::to, 128},
    SearchMember{"view", "display", &metadata::SavedSearch::view, 4U << 10U}};

// Checks the name and the range, and that there is a query. Errors: kInvalidArgument.
Result<> check_search(const metadata::SavedSearch& search, std::int64_t now_ns);

// `search` with the document's members and dialect. Errors: kInvalidArgument.
Result<metadata::SavedSearch> read_search(const Node& document, metadata::SavedSearch search = {});
// The document of a search that was not saved as one.
std::string search_document(const metadata::SavedSearch& search);

}  // namespace lynxdb::catalog
