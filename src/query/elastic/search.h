// _search, _count and _msearch, from the text of a request to that of its answer.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/result.h"
#include "query/elastic/events.h"

namespace lynxdb::elastic {

using UrlParameters = std::span<const std::pair<std::string, std::string>>;

// Borrows from the request, but for the index.
struct SearchRequest {
  std::string index;      // A pattern; empty: all.
  std::string_view body;  // Any bytes; may be empty.
  UrlParameters parameters{};
  std::int64_t now_ns = 0;
  std::uint64_t rows_max = UINT64_MAX;  // The server's limit.
  bool matches_words = false;           // query.es_match_words
};

// Errors of both: kInvalidArgument for what is wrong, not supported or beyond a limit; those of
// `events`.
// The members of the answer behind `took`, without braces.
Result<std::string> answer_search(const SearchRequest& request, Events& events);
// The whole answer.
Result<std::string> answer_count(const SearchRequest& request, Events& events);

inline constexpr std::size_t kSearchesMax = 100;

// The searches in the body of _msearch, each like `whole` otherwise; one with a wrong header is an
// error of its own. Errors: kInvalidArgument.
Result<std::vector<Result<SearchRequest>>> split_searches(const SearchRequest& whole);

}  // namespace lynxdb::elastic
