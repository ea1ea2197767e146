// AWS's regions lie in partitions that share nothing, not even the domain of their services.
#pragma once

#include <string_view>

namespace lynxdb::s3 {

// "amazonaws.com" of most regions: services are at <service>.<region>.<domain>.
std::string_view aws_domain(std::string_view region);

}  // namespace lynxdb::s3
