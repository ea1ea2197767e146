#include "platform/s3/aws_domain.h"

#include <array>

namespace lynxdb::s3 {
namespace {

struct Partition {
  std::string_view regions;  // Their names begin so.
  std::string_view domain;
};

// GovCloud (us-gov-) has a partition of its own, and the domain of the first one.
constexpr std::array<Partition, 6> kOtherDomains = {{{"cn-", "amazonaws.com.cn"},
                                                     {"eusc-", "amazonaws.eu"},
                                                     {"us-iso-", "c2s.ic.gov"},
                                                     {"us-isob-", "sc2s.sgov.gov"},
                                                     {"eu-isoe-", "cloud.adc-e.uk"},
                                                     {"us-isof-", "csp.hci.ic.gov"}}};

}  // namespace

std::string_view aws_domain(std::string_view region) {
  for (const Partition& partition : kOtherDomains)
    if (region.starts_with(partition.regions)) return partition.domain;
  return "amazonaws.com";
}

}  // namespace lynxdb::s3
