#include "query/files/object_feed.h"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>
#include <vector>

#include "query/files/listing.h"
#include "query/files/rotation_order.h"

namespace lynxdb::query {
namespace {

constexpr std::uint64_t kObjectPartBytes = std::uint64_t{2} << 20U;
constexpr std::size_t kRequestsMax = 16;

}  // namespace

class ObjectFeed::ObjectStream final : public ByteStream {
 public:
  explicit ObjectStream(ObjectFeed& feed) : feed_(feed) {}

  Result<std::size_t> read(std::span<char> out) override {
    if (used_ == part_.size()) {
      part_ = TRY(feed_.next_part());
      used_ = 0;
    }
    const std::size_t n = part_.copy(out.data(), out.size(), used_);
    used_ += n;
    return n;
  }
  // Always, so that batches are cut by content and not by timing.
  bool ready() const override { return true; }

 private:
  ObjectFeed& feed_;
  std::string part_;
  std::size_t used_ = 0;
};

Result<std::unique_ptr<ObjectFeed>> ObjectFeed::open(const std::string& url,
                                                     const Cancellation& cancellation) {
  const std::size_t star = std::min(url.find('*'), url.size());
  if (star < url.size() && star < url.find('/', std::string_view("s3://").size()))
    return Error{ErrorCode::kInvalidArgument, url + ": a bucket's name cannot be a pattern"};
  std::unique_ptr<s3::BucketReader> bucket = TRY(s3::BucketReader::open(url.substr(0, star)));
  auto feed = std::make_unique<ObjectFeed>(*bucket, std::nullopt, cancellation);
  feed->owned_ = std::move(bucket);
  feed->pattern_ = url.substr(star);
  TRY(feed->fetch_ahead());
  if (feed->parts_.empty())
    return Error{ErrorCode::kNotFound, "no object matches " + url, "check the prefix"};
  return feed;
}

ObjectFeed::ObjectFeed(s3::BucketReader& bucket, std::optional<s3::BucketObject> only,
                       const Cancellation& cancellation)
    : bucket_(bucket),
      cancellation_(cancellation),
      listed_bytes_(only ? only->size_bytes : 0),
      requests_(only ? std::min(listed_bytes_ / kObjectPartBytes + 1, kRequestsMax) : kRequestsMax,
                kRequestsMax) {
  if (only)
    listed_.push_back(*std::move(only));
  else
    token_ = "";
}

ObjectFeed::~ObjectFeed() {
  if (owned_ != nullptr) owned_->cancel();
}

template <typename Request>
auto ObjectFeed::start(Request request) {
  auto task = std::make_shared<std::packaged_task<decltype(request())()>>(std::move(request));
  auto answer = task->get_future();
  requests_.submit([task] { (*task)(); });
  return answer;
}

template <typename T>
Result<T> ObjectFeed::await(std::future<Result<T>>& answer) const {
  do {
    TRY(cancellation_.check());
  } while (answer.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready);
  return answer.get();
}

Result<> ObjectFeed::list_more() {
  auto answer = start([this, token = *token_] { return bucket_.list(token); });
  s3::BucketPage page = TRY(await(answer));
  token_ = page.next.empty() ? std::nullopt : std::optional(page.next);
  std::vector<std::pair<RotationOrder, s3::BucketObject>> wanted;
  for (s3::BucketObject& object : page.objects) {
    const std::string rest =
        object.key.substr(std::min(bucket_.prefix().size(), object.key.size()));
    if (!pattern_.empty() && !path_matches(pattern_, rest)) continue;
    listed_bytes_ += object.size_bytes;
    RotationOrder order = RotationOrder::of(object.key);
    wanted.emplace_back(std::move(order), std::move(object));
    // The URL of app.log does not mean app.log.1 too. An empty object may mark a folder.
    if (pattern_.empty() && rest.empty() && listed_bytes_ > 0) {
      token_.reset();
      break;
    }
  }
  std::ranges::sort(wanted, {},
                    [](const auto& one) { return std::tie(one.first, one.second.key); });
  for (auto& [order, object] : wanted) listed_.push_back(std::move(object));
  return {};
}

Result<> ObjectFeed::fetch_ahead() {
  while (parts_.size() < kRequestsMax) {
    while (listed_.empty() && token_) TRY(list_more());
    if (listed_.empty()) break;
    const s3::BucketObject& object = listed_.front();
    const std::uint64_t size = std::min(kObjectPartBytes, object.size_bytes - requested_bytes_);
    auto bytes = start([this, object, offset = requested_bytes_, size]() -> Result<std::string> {
      return size == 0 ? std::string() : bucket_.read(object, offset, size);
    });
    parts_.push_back({.object = object, .size = size, .bytes = std::move(bytes)});
    requested_bytes_ += size;
    if (requested_bytes_ < object.size_bytes) continue;
    listed_.pop_front();
    requested_bytes_ = 0;
  }
  return {};
}

void ObjectFeed::skip_current() {
  while (!parts_.empty() && parts_.front().object.key == current_key_) parts_.pop_front();
  if (!listed_.empty() && listed_.front().key == current_key_) {
    listed_.pop_front();
    requested_bytes_ = 0;
  }
}

Result<std::optional<s3::BucketObject>> ObjectFeed::next() {
  skip_current();
  TRY(fetch_ahead());
  if (parts_.empty()) return std::optional<s3::BucketObject>();
  current_key_ = parts_.front().object.key;
  return std::optional(parts_.front().object);
}

Result<std::string> ObjectFeed::next_part() {
  TRY(fetch_ahead());
  if (parts_.empty() || parts_.front().object.key != current_key_) return std::string();
  Part part = std::move(parts_.front());
  parts_.pop_front();
  std::string bytes = TRY(await(part.bytes));
  if (bytes.size() != part.size) skip_current();  // The service has sent all of it.
  return bytes;
}

std::unique_ptr<ByteStream> ObjectFeed::open_object() {
  return std::make_unique<ObjectStream>(*this);
}

}  // namespace lynxdb::query
