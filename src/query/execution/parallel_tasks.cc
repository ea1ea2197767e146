#include "query/execution/parallel_tasks.h"

#include <algorithm>
#include <atomic>
#include <thread>
#include <vector>

namespace lynxdb::query {

Result<> run_tasks(std::size_t count, const Execution& execution,
                   const std::function<Result<>(std::size_t)>& task) {
  std::vector<Result<>> results(count);
  std::atomic<std::size_t> next{0};
  const auto work = [&] {
    for (std::size_t i = next++; i < count; i = next++) {
      results[i] = execution.cancellation.check();
      if (results[i]) results[i] = task(i);
      if (!results[i]) next = count;
    }
  };
  std::vector<std::thread> helpers;
  while (helpers.size() + 1 < std::min(execution.threads, count)) helpers.emplace_back(work);
  work();
  for (std::thread& helper : helpers) helper.join();
  for (Result<>& result : results) TRY(std::move(result));
  return {};
}

}  // namespace lynxdb::query
