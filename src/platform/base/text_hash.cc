#include "platform/base/text_hash.h"

#include <random>

namespace lynxdb::base {

const std::uint64_t kHashSecret =
    std::uint64_t{std::random_device{}()} << 32U | std::random_device{}() | 1U;

}  // namespace lynxdb::base
