// _mapping and _field_caps. LynxDB has no schema: the fields are those that events have, with
// their types in the newest that have them.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "query/elastic/query/query_dsl.h"

namespace lynxdb::elastic {

class Mapping {
 public:
  static constexpr std::size_t kSampledEvents = 500;
  static constexpr std::size_t kFieldsMax = 10'000;

  // Warns if fields may be missing. `matches_words`: see Clauses.
  // Errors: kNotFound where the pattern has plain names only and no event, unless that is allowed;
  // those of `events`.
  static Result<Mapping> of(const IndexPattern& pattern, bool may_be_missing, Events& events,
                            bool matches_words = false);

  std::string mapping_json() const;
  // `patterns`: "*", "@timestamp,http.*"
  std::string field_caps_json(std::string_view patterns) const;

 private:
  std::string name_;
  std::map<std::string, std::string_view> types_;
};

}  // namespace lynxdb::elastic
