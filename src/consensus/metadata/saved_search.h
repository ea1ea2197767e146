// A query that somebody gave a name.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "platform/base/bytes.h"

namespace lynxdb::metadata {

// Of all searches together. Those of one audience that is not "" may take a tenth of each.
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

// The bytes of states and commands (docs/formats/metadata-log.md). The reader takes any bytes: `in`
// has failed when they are not what was written here.
void put_saved_search(const SavedSearch& search, std::string& out);
SavedSearch read_saved_search(base::ByteReader& in);

}  // namespace lynxdb::metadata
