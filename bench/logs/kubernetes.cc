#include <string>

#include "shapes.h"
#include "text.h"

namespace logs {
namespace {

constexpr const char* kApps[] = {"ingress",   "frontend", "accounts", "billing",
                                 "scheduler", "indexer",  "coredns",  "notifier",
                                 "exporter",  "gateway",  "uploader", "cache"};
constexpr const char* kNamespaces[] = {"production", "staging", "kube-system", "monitoring",
                                       "jobs"};
constexpr const char* kPaths[] = {"/healthz", "/metrics", "/v1/accounts", "/v1/invoices",
                                  "/v1/files"};
constexpr std::string_view kNameLetters = "bcdfghjklmnpqrstvwxz2456789";

// Each application writes in a style of its own.
std::string output(Random& random, unsigned app, bool failed) {
  if (random.one_in(40'000))
    return FORMAT("fatal error: out of memory allocating {} bytes", random.below(1U << 30U));
  if (failed)
    return FORMAT("Failed to reach {}:{}: context deadline exceeded (attempt {} of 5)",
                  address(Random::of(4, random.skewed(300))), 8000 + random.below(100),
                  1 + random.skewed(5));
  switch (app % 4) {
    case 0:
      return FORMAT(R"({} \"GET {}\" {} {}B took {}ms req={})",
                    address(Random::of(5, random.skewed(90'000))), random.popular(kPaths),
                    random.one_in(20) ? 404 : 200, random.skewed(90'000),
                    static_cast<unsigned>(random.duration_ms()), hex(random, 16));
    case 1:
      return FORMAT("Reconciled object tenant-{}/config-{} at revision {}", random.skewed(3000),
                    letters(random, 5, kNameLetters), random.below(90'000'000));
    case 2:
      return FORMAT("[pool-{}-thread-{}] c.e.jobs.Worker - Finished job {} after {} retries",
                    1 + random.below(4), 1 + random.below(32), uuid(random), random.skewed(4));
    default:
      return FORMAT("Flushed {} entries ({:.1f} KiB) to bucket-{}", random.skewed(9000),
                    random.duration_ms() * 9, random.below(16));
  }
}

}  // namespace

void kubernetes(Random& random, std::uint32_t ms_of_day, std::string& out) {
  // Pods are replaced every two hours.
  const unsigned slot = random.skewed(400);
  Random pod = Random::of(6, slot + 400 * (ms_of_day / 7'200'000));
  Random deployment = Random::of(7, slot % 60);
  const unsigned app = slot % std::size(kApps);
  const bool failed = random.one_in(30);
  PUT(out, R"({{"time":"{}{:06}Z","stream":"{}","log":"{}",)", iso_time(ms_of_day),
      random.below(1'000'000), failed ? "stderr" : "stdout", output(random, app, failed));
  PUT(out,
      R"("kubernetes":{{"pod_name":"{0}-{1}-{2}","namespace_name":"{3}","pod_id":"{4}",)"
      R"("host":"node-{5}","container_name":"{0}","docker_id":"{6}",)"
      R"("container_image":"registry.example/{0}:1.{7}.0","labels":{{"app":"{0}","hash":"{1}"}}}}}})",
      kApps[app], letters(deployment, 10, kNameLetters), letters(pod, 5, kNameLetters),
      deployment.popular(kNamespaces), uuid(pod), pod.below(30), hex(pod, 64),
      deployment.below(40));
}

}  // namespace logs
