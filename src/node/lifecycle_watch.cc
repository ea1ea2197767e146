#include "node/lifecycle_watch.h"

#include <fmt/format.h>

#include <utility>

#include "platform/base/stop_scope.h"
#include "platform/s3/s3_object_store.h"

namespace lynxdb::node {

std::optional<base::Problem> lifecycle_problem(const std::vector<std::string>& harmful_rules) {
  if (harmful_rules.empty()) return std::nullopt;
  return base::Problem{
      .cause = "lifecycle_rule",
      .message = fmt::format("lifecycle {}", fmt::join(harmful_rules, "; lifecycle ")),
      .advice =
          "remove such rules from the bucket or limit them to another prefix, let `retention` "
          "expire events, and run lynxdb verify",
      .is_cluster_wide = true};
}

LifecycleWatch::LifecycleWatch(io::ObjectStore& objects, base::Problems& problems, base::Log log)
    : log_(std::move(log)) {
  auto* const bucket = dynamic_cast<s3::S3ObjectStore*>(&objects);
  if (bucket == nullptr) return;
  registration_ = problems.add_scoped([this](std::vector<base::Problem>& out) {
    const base::MutexLock lock(mutex_);
    if (problem_) out.push_back(*problem_);
  });
  thread_.start([this, bucket] { return refresh(*bucket); });
}

std::chrono::seconds LifecycleWatch::refresh(s3::S3ObjectStore& bucket) {
  const auto must_stop = [this] { return is_stopping_.load(); };
  const base::StopScope scope(must_stop);
  const auto found = bucket.bucket_costs();
  // The permission is optional, and an outage is reported as `object_store`.
  if (!found && found.error().code == ErrorCode::kInvalidArgument) {
    if (!std::exchange(was_refused_, true))
      log_(base::Severity::kInfo,
           "the bucket's lifecycle rules are not checked: " + found.error().message);
    return std::chrono::hours(1);
  }
  const base::MutexLock lock(mutex_);
  if (found) problem_ = lifecycle_problem(found->harmful_rules);
  if (!found && !problem_) return std::chrono::seconds(30);
  return problem_ ? std::chrono::seconds(5) : std::chrono::minutes(5);
}

}  // namespace lynxdb::node
