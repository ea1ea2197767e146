#include "node/object_store_check.h"

#include <fmt/format.h>

#include <utility>

#include "platform/base/clock.h"
#include "platform/base/runtime.h"
#include "platform/base/stop_scope.h"

namespace lynxdb::node {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kBetweenQuestions{1000};
// While all is well. A service may want money for each.
constexpr milliseconds kSeldom{10'000};
// A store that says nothing at all takes minutes to fail.
constexpr std::chrono::seconds kPatience{3};
// After that it is asked anew, on another connection, and queries do not wait for it any more.
constexpr std::chrono::seconds kLong{10};
// There is none: that it does not exist is an answer, and the cheapest.
constexpr const char* kObject = "clusters/none";
constexpr const char* kAdvice = "check the `storage` settings and the network";

// Without the name of that object, which says nothing to anybody.
Error for_people(Error error) {
  error.message = std::string(error.reason());
  if (error.suggestion.empty()) error.suggestion = kAdvice;
  return error;
}

}  // namespace

ObjectStoreCheck::ObjectStoreCheck(io::ObjectStore& objects, std::string name, const Log& log)
    : objects_(objects),
      name_(std::move(name)),
      log_(log),
      asked_(base::steady_now()),
      asked_ns_(base::real_clock().wall_ns()) {
  asker_.start([this] {
    ask();
    return serves_ && !silence() ? kSeldom : kBetweenQuestions;
  });
  teller_.start([this] {
    if (serves_) tell();
    return kBetweenQuestions;
  });
}

void ObjectStoreCheck::stop() {
  teller_.stop();
  asker_.stop();
}

void ObjectStoreCheck::ask() {
  {
    const base::MutexLock lock(mutex_);
    asked_ = base::steady_now();
    asked_ns_ = base::real_clock().wall_ns();
  }
  const auto asks = [began = base::steady_now()] { return base::steady_now() - began > kLong; };
  const base::StopScope scope(asks);
  const auto answer = objects_.get(kObject, {.offset = 0, .size = 1});
  const base::MutexLock lock(mutex_);
  const auto since = silence_ ? silence_->since : *asked_;
  asked_.reset();
  answered_.notify_all();
  if (answer || answer.error().code == ErrorCode::kNotFound) return silence_.reset();
  if (answer.error().code == ErrorCode::kCancelled) return;
  const std::int64_t since_ns = silence_ ? silence_->since_ns : asked_ns_;
  silence_ = {.error = for_people(answer.error()), .since_ns = since_ns, .since = since};
}

void ObjectStoreCheck::tell() {
  const auto silence = this->silence();
  if (silence.has_value() == std::exchange(has_told_, silence.has_value())) return;
  if (!silence) return log_(Severity::kInfo, "access to " + name_ + " again");
  log_(Severity::kError, fmt::format("no access to {} ({}): events are still accepted, queries "
                                     "that need segments from it fail, and uploads wait; first: {}",
                                     name_, silence->error.message, silence->error.suggestion));
}

std::optional<ObjectStoreCheck::Silence> ObjectStoreCheck::await_answer() const {
  {
    const base::MutexLock lock(mutex_);
    while (!silence_ && asked_ && answered_.wait_until(mutex_, *asked_ + kPatience)) {
    }
  }
  return silence();
}

std::optional<Error> ObjectStoreCheck::refusal() const {
  const auto silence = this->silence();
  if (!silence || silence->error.code != ErrorCode::kTimeout) return std::nullopt;
  if (base::steady_now() - silence->since < kLong) return std::nullopt;
  return Error{ErrorCode::kUnavailable,
               fmt::format("no access to {} ({})", name_, silence->error.message),
               silence->error.suggestion};
}

std::optional<ObjectStoreCheck::Silence> ObjectStoreCheck::silence() const {
  const base::MutexLock lock(mutex_);
  if (silence_ || !asked_) return silence_;
  const auto waits = base::steady_now() - *asked_;
  if (waits < kPatience) return std::nullopt;
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(waits).count();
  return Silence{
      .error = {ErrorCode::kTimeout, fmt::format("no answer for {} s", seconds), kAdvice},
      .since_ns = asked_ns_,
      .since = *asked_};
}

}  // namespace lynxdb::node
