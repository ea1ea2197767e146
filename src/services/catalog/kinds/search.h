// `savedsearch: NAME`: a saved search as a document.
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

// The search that a record of this kind holds. Errors: kCorruption.
Result<metadata::SavedSearch> read_search(const metadata::Record& record);
// Empty if the record is damaged.
std::string search_id(const metadata::Record& record);
// Record::attributes of a search that is saved now. Without `before` it is new, and gets an id.
Result<std::string> stamp_search(const metadata::Record* before, std::int64_t now_ns);

}  // namespace lynxdb::catalog
