// Batches the wake-ups and writes that one request or one network frame causes.
//
// A frame may touch hundreds of partitions. Within a scope the log and the peer streams only queue
// their input, and each is flushed once when the thread's outermost scope ends.
#pragma once

#include <functional>
#include <vector>

namespace lynxdb::storage {

// Lives on the stack. Hold no lock when it ends, and do not wait inside it for what it defers.
class WriteScope {
 public:
  WriteScope();
  ~WriteScope();
  WriteScope(const WriteScope&) = delete;
  WriteScope& operator=(const WriteScope&) = delete;

  static bool is_open();
  // Runs `flush` at the end of the scope, once per `target`, or immediately without a scope.
  static void defer(const void* target, std::function<void()> flush);

 private:
  struct Deferred {
    const void* target = nullptr;
    std::function<void()> flush;
  };

  std::vector<Deferred> deferred_;
};

}  // namespace lynxdb::storage
