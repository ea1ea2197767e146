// Stands for the store in the targets of Elasticsearch's searches. Whatever a request says, its
// text must stay text: the queries made of it parse, and have no other commands than were meant.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <variant>

#include "platform/base/check.h"
#include "query/elastic/events.h"
#include "query/spl2/parser.h"

namespace lynxdb::elastic {

class CheckedQueries final : public Events {
 public:
  Result<> run(const std::string& text, const TimeRange& range, const Take& /*take*/) override {
    constexpr auto kMeant = std::to_array<std::string_view>(
        {"search", "where", "eval", "bin", "fields", "table", "sort", "head", "stats"});
    LYNXDB_CHECK(!range.is_empty());
    const auto parsed = spl2::parse(text, {.query_bytes_max = text.size(),
                                           .nesting_max = 256,
                                           .commands_max = text.size(),
                                           .in_list_max = text.size(),
                                           .names_max = text.size()});
    const auto* query = std::get_if<spl2::Query>(&parsed);
    LYNXDB_CHECK(query != nullptr && query->ctes.empty());
    for (const spl2::Command& command : query->main->commands)
      LYNXDB_CHECK(std::ranges::find(kMeant, command.name) != kMeant.end());
    return {};
  }
};

}  // namespace lynxdb::elastic
