// The simulated object store. It stands in for the S3 client too, so its errors are those that
// remain after that client's retries.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "platform/io/object_store.h"
#include "tests/simulation/scheduler.h"

namespace lynxdb::simulation {

class Bucket {
 public:
  struct Object {
    std::string bytes;
    std::int64_t modified_ns = 0;
  };
  using Objects = std::map<std::string, Object, std::less<>>;

  struct Faults {
    bool is_down = false;
    Time latency_max = std::chrono::milliseconds(30);
    // Of requests. A change that fails may take effect all the same, even seconds later.
    unsigned failure_percent = 0;
    bool has_short_pages = false;  // Or empty ones.
  };

  Bucket(Scheduler& scheduler, std::uint64_t seed) : scheduler_(scheduler), random_(seed) {}

  // One for each process. The bucket must outlive it.
  std::unique_ptr<io::ObjectStore> connect();
  const Objects& objects() const { return objects_; }
  Objects& objects() { return objects_; }  // For faults.

  Faults faults;
  // Called outside any thread, before an object is deleted.
  std::function<void(const std::string& key)> on_removal = [](const std::string&) {};

 private:
  class Client;

  Scheduler& scheduler_;
  base::Random random_;
  Objects objects_;
};

}  // namespace lynxdb::simulation
