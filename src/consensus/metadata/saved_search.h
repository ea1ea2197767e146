// A query that somebody gave a name. From feature level 11 on, each is a record: its body is a YAML
// document, and its attributes hold the id and the times. Before that, they were a table of the
// state (search_changes.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "platform/base/bytes.h"
#include "platform/base/result.h"

namespace lynxdb::metadata {

inline constexpr std::string_view kSavedSearchKind = "savedsearch";

// Of the whole table. The searches of one audience that is not "" may take a tenth of each.
inline constexpr std::size_t kSavedSearchesMax = 1000;
inline constexpr std::size_t kSavedSearchesBytesMax = std::size_t{1} << 20U;

struct SavedSearch {
  std::string id{};
  // Which bound keys may see it: those whose indexes and sources make this text. "": none.
  std::string audience{};
  std::string name{};  // One audience has each name once.
  std::string query{};
  std::string from{};  // "": not said, like `to`.
  std::string to{};
  std::string view{};  // Means something to the client only.
  std::int64_t created_ns = 0;
  std::int64_t updated_ns = 0;
  std::string dialect{};    // "" for the default. Set only from feature level 8 on.
  std::string ownership{};  // As in Record.

  friend bool operator==(const SavedSearch&, const SavedSearch&) = default;
};

using SavedSearchPtr = std::shared_ptr<const SavedSearch>;

// The body of a search that was not written as a document.
std::string search_document(const SavedSearch& search);

// Record::attributes. The decoder sets only the id and the times. Errors: kCorruption.
std::string encode_search_attributes(const SavedSearch& search);
Result<SavedSearch> decode_search_attributes(std::string_view bytes);

// The bytes of states and commands (docs/formats/metadata-log.md). The reader takes any bytes: `in`
// has failed when they are not what was written here.
void put_saved_search(const SavedSearch& search, std::string& out);
SavedSearch read_saved_search(base::ByteReader& in);

}  // namespace lynxdb::metadata
