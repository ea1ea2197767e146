#include <string>

#include "shapes.h"
#include "text.h"

namespace logs {
namespace {

constexpr const char* kServices[] = {"storefront", "catalog", "cart",   "checkout",
                                     "payment",    "search",  "mailer", "warehouse"};
constexpr const char* kCountries[] = {"US", "DE", "GB", "FR", "BR", "JP", "IN", "PL", "NG", "NZ"};
constexpr const char* kWords[] = {"shoes", "red",  "lamp",  "wool",   "kettle", "socks", "oak",
                                  "desk",  "blue", "café",  "garden", "knife",  "größe", "tent",
                                  "phone", "case", "linen", "small",  "gift",   "bike"};

std::string sku(Random& random) {
  Random article = Random::of(2, random.skewed(40'000));
  return "SKU-" + letters(article, 7, "ABCDEFGHJKLMNPQRSTUVWXYZ23456789");
}

std::string statement(Random& random) {
  switch (random.below(3)) {
    case 0:
      return FORMAT(
          "SELECT p.id, p.title, p.price FROM products p WHERE p.category_id = {} AND p.stock > 0 "
          "ORDER BY p.rank LIMIT {}",
          random.skewed(900), 10 * (1 + random.below(5)));
    case 1:
      return FORMAT("UPDATE stock SET reserved = reserved + {} WHERE sku = '{}'",
                    1 + random.skewed(5), sku(random));
    default:
      return FORMAT("SELECT * FROM sessions WHERE token = '{}'", hex(random, 24));
  }
}

struct Happening {
  const char* level;
  std::string message;
};

Happening happening(Random& random, const std::string& customer, unsigned order, double price) {
  const unsigned kind = random.below(100);
  if (random.one_in(50'000))
    return {"error", FORMAT("deadlock detected while locking order ORD-{}", order)};
  if (kind < 18)
    return {"info", FORMAT("Order ORD-{} placed by {} for {:.2f} EUR ({} items)", order, customer,
                           price, 1 + random.skewed(9))};
  if (kind < 21)
    return {"error", FORMAT("Payment for order ORD-{} declined: code {}{}, gateway ref ch_{}",
                            order, letters(random, 1, "ABCDEFGH"), 10 + random.below(90),
                            letters(random, 14, "abcdefghijkmnopqrstuvwxyzABCFGHJK0123456789"))};
  if (kind < 45)
    return {"debug",
            FORMAT("query done in {:.1f} ms: {}", random.duration_ms(), statement(random))};
  if (kind < 62) return {"info", FORMAT("Added {} to cart {}", sku(random), uuid(random))};
  if (kind < 77)
    return {"info", FORMAT("Search for '{} {}' done, {} results", random.any(kWords),
                           random.any(kWords), random.skewed(4000))};
  if (kind < 83)
    return {"warn", FORMAT("Stock of {} is low in aisle {}{}", sku(random),
                           letters(random, 1, "ABCDEFGHJKLM"), 1 + random.below(40))};
  if (kind < 90)
    return {"info", FORMAT("Sent confirmation to <{}>, message id {}@mail.shop.example", customer,
                           hex(random, 20))};
  return {"info", FORMAT("Page /p/{} rendered, done", sku(random))};
}

}  // namespace

void shop(Random& random, std::uint32_t ms_of_day, std::string& out) {
  const unsigned person = random.skewed(400'000);
  const std::string customer = email(person);
  const unsigned order = 100'000'000 + random.below(900'000'000);
  const double price = (99 + random.skewed(50'000)) / 100.0;
  const Happening what = happening(random, customer, order, price);
  PUT(out,
      R"({{"time":"{}Z","host":"shop-{}","service":"{}","level":"{}","request_id":"{}",)"
      R"("order_id":{},"email":"{}","country":"{}","price":{:.2f},"took_ms":{},"message":"{}"}})",
      iso_time(ms_of_day), 1 + random.below(12), random.popular(kServices), what.level,
      uuid(random), order, customer, Random::of(3, person).popular(kCountries), price,
      static_cast<unsigned>(random.duration_ms()), what.message);
}

}  // namespace logs
