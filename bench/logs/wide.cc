#include <string>

#include "shapes.h"
#include "text.h"

namespace logs {
namespace {

constexpr const char* kPlans[] = {"free", "team", "business", "enterprise"};
constexpr const char* kVariants[] = {"control", "off", "on", "blue", "green", "shadow"};
constexpr unsigned kNamedFields = 7;

// Fields come in six kinds. One kind is missing from most events.
void put_field(Random& random, unsigned number, std::string& out) {
  switch (number % 6) {
    case 0:
      return PUT(out, R"(,"count_{}":{})", number, random.skewed(10 + number * 7));
    case 1:
      return PUT(out, R"(,"ms_{}":{:.1f})", number, random.duration_ms());
    case 2:
      return PUT(out, R"(,"flag_{}":{})", number, random.one_in(2 + number % 17));
    case 3:
      return PUT(out, R"(,"variant_{}":"{}")", number, random.popular(kVariants));
    case 4:
      return PUT(out, R"(,"build_{}":"v{}.{}")", number, number % 9, random.skewed(30));
    default:
      if (random.one_in(5)) PUT(out, R"(,"ref_{}":"{}")", number, hex(random, 10));
  }
}

}  // namespace

void wide(Random& random, std::uint32_t ms_of_day, std::string& out) {
  const unsigned tenant = random.skewed(20'000);
  Random of_tenant = Random::of(12, tenant);
  PUT(out,
      R"({{"time":"{}Z","host":"api-{}","request_id":"{}","tenant":"{}","plan":"{}",)"
      R"("status":{},"duration_ms":{:.2f})",
      iso_time(ms_of_day), random.below(20), uuid(random), uuid(of_tenant),
      of_tenant.popular(kPlans), random.one_in(50) ? 500 : 200, random.duration_ms());
  for (unsigned number = kNamedFields; number < 300; ++number) put_field(random, number, out);
  out += '}';
}

}  // namespace logs
