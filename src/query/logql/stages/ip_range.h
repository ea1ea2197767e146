// The argument of `ip()`: an address, `FIRST-LAST` or a CIDR network, in IPv4 or IPv6.
#pragma once

#include <string_view>

#include "platform/base/ip_address.h"
#include "platform/base/result.h"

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
  IpRange(const base::IpAddress& first, const base::IpAddress& last) : first_(first), last_(last) {}
  bool contains(std::string_view candidate) const;

  base::IpAddress first_;
  base::IpAddress last_;
};

}  // namespace lynxdb::logql::stages
