// _mapping and _field_caps. LynxDB has no schema: fields and types are those of the newest events.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "query/elastic/query/query_dsl.h"

namespace lynxdb::elastic {

class Mapping {
 public:
  static constexpr std::size_t kSampledEvents = 10'000;
  static constexpr std::size_t kSampledBytes = std::size_t{32} << 20U;
  static constexpr std::size_t kFieldsMax = 10'000;

  // Errors: kNotFound where the pattern has plain names only and no event, unless that is allowed;
  // those of `events`.
  static Result<Mapping> of(const IndexPattern& pattern, bool may_be_missing, Events& events);

  std::string mapping_json() const;
  // `patterns`: "*", "@timestamp,http.*"
  std::string field_caps_json(std::string_view patterns) const;

 private:
  std::string name_;
  std::map<std::string, std::string_view> types_;
};

}  // namespace lynxdb::elastic
