#include <string>

#include "shapes.h"
#include "text.h"

namespace logs {
namespace {

constexpr const char* kEdges[] = {"fra", "ams", "iad", "sjc", "gru", "nrt", "syd", "bom", "jnb"};
constexpr const char* kSites[] = {"www.example.com", "img.example.com", "video.example.net",
                                  "api.example.org", "news.example",    "static.shop.example"};
constexpr const char* kCache[] = {"HIT", "MISS", "EXPIRED", "BYPASS", "STALE"};
constexpr unsigned kStatuses[] = {200, 200, 200, 304, 206, 301, 404, 403, 499, 502, 503};
constexpr const char* kEndings[] = {"jpg", "webp", "js", "css", "png", "woff2", "svg"};

std::string slug(Random& random) {
  std::string text = word(random.skewed(4000));
  for (unsigned more = 1 + random.below(6); more > 0; --more)
    text += '-' + word(random.skewed(4000));
  return text;
}

std::string path(Random page) {
  switch (page.below(5)) {
    case 0:
      return FORMAT("/news/{}/{:02}/{}.html", 2015 + page.below(10), 1 + page.below(12),
                    slug(page));
    case 1:
      return FORMAT("/assets/{}/{}.{}.{}", word(page.below(40)), word(page.below(4000)),
                    hex(page, 8), page.popular(kEndings));
    case 2:
      return FORMAT("/vod/{}/{}p/segment_{}.ts", uuid(page), 360 * (1 + page.below(3)),
                    page.below(900));
    case 3:
      return FORMAT("/images/{}/{}.{}?w={}&q={}", page.below(90'000), slug(page),
                    page.popular(kEndings), 160 * (1 + page.below(8)), 60 + page.below(40));
    default:
      return FORMAT("/api/v{}/{}/{}/{}", 1 + page.below(3), word(page.below(30)),
                    page.below(5'000'000), word(page.below(30)));
  }
}

std::string url(Random& random) {
  std::string text = path(Random::of(20, random.skewed(1 + random.skewed(2'000'000))));
  if (random.one_in(5)) {
    text += text.find('?') == std::string::npos ? '?' : '&';
    PUT(text, "utm_source={}&sig={}", word(random.skewed(50)), letters(random, 22, kBase62));
  }
  return text;
}

std::string agent(Random client) {
  constexpr const char* kSystems[] = {"Windows NT 10.0; Win64; x64", "Linux; Android 14; K",
                                      "Macintosh; Intel Mac OS X 10_15_7", "X11; Linux x86_64"};
  if (client.one_in(25))
    return FORMAT("{}bot/{}.0 (+https://crawler.example/about)", word(client.below(60)),
                  1 + client.below(4));
  return FORMAT(
      "Mozilla/5.0 ({}) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/{}.0.{}.{} Safari/537.36",
      client.popular(kSystems), 124 - client.skewed(30), 6000 + client.skewed(20),
      client.skewed(30));
}

}  // namespace

void cdn(Random& random, std::uint32_t ms_of_day, std::string& out) {
  const unsigned client = random.skewed(600'000);
  const std::string referer =
      random.one_in(3) ? "-"
                       : "https://www.example.com" + path(Random::of(20, random.skewed(3000)));
  PUT(out,
      R"({{"time":"{}Z","edge":"{}-{}","site":"{}","client":"{}","url":"{}","status":{},)"
      R"("cache":"{}","bytes":{},"ttfb":{:.3f},"referer":"{}","agent":"{}","ray":"{}"}})",
      iso_time(ms_of_day), random.popular(kEdges), random.below(8), random.popular(kSites),
      address(Random::of(21, client)), url(random), random.popular(kStatuses),
      random.popular(kCache), 200 + random.skewed(3'000'000), random.duration_ms() / 1000, referer,
      agent(Random::of(22, client)), hex(random, 16));
}

}  // namespace logs
