// The argument of `ip()`: an address, `FIRST-LAST` or a CIDR network, in IPv4 or IPv6.
#pragma once

#include <string_view>

#include "platform/base/result.h"
#include "query/lookups/address.h"

namespace lynxdb::logql::stages {

// Immutable and thread-safe.
class IpRange {
 public:
  // Errors: kParse.
  static Result<IpRange> parse(std::string_view text);

  // Whether `text` holds an address of the range. An address is a whole run of the characters that
  // its family uses, and the families never match each other.
  bool occurs_in(std::string_view text) const;

 private:
  IpRange(const lookups::IpAddress& first, const lookups::IpAddress& last)
      : first_(first), last_(last) {}
  bool contains(std::string_view candidate) const;

  lookups::IpAddress first_;
  lookups::IpAddress last_;
};

}  // namespace lynxdb::logql::stages
