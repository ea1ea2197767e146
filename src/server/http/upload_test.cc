// A body that streams is free of the limits of others, and bounded by its own.
#include "server/http/upload.h"

#include <gtest/gtest.h>

#include <atomic>
#include <list>
#include <thread>

#include "server/http/http_server.h"
#include "server/testing/raw_client.h"

namespace lynxdb::server {
namespace {

using namespace std::chrono_literals;

struct UploadTally {
  std::atomic<std::size_t> piece_bytes_max{0};
  std::atomic<int> tries{0};
  std::atomic<bool> is_busy{false};
  std::atomic<bool> never_answers{false};
  std::atomic<std::size_t> held_bytes{0};
};

// Answers with the size of its body.
class CountingUpload final : public Upload {
 public:
  explicit CountingUpload(UploadTally& tally) : tally_(tally) {}

  void take(std::string piece, bool is_last) override {
    tally_.piece_bytes_max = std::max(tally_.piece_bytes_max.load(), piece.size());
    bytes_ += piece.size();
    is_last_ = is_last;
  }
  void work(Done done) override {
    ++tally_.tries;
    if (tally_.never_answers) return;
    Step step{.next = tally_.is_busy ? Step::Next::kAgain
                      : is_last_     ? Step::Next::kAnswer
                                     : Step::Next::kPiece,
              .refusal = {.status = 503, .message = "busy"}};
    step.answer.body = std::to_string(bytes_);
    done(std::move(step));
  }
  std::optional<ApiError> objection() override { return std::nullopt; }
  std::size_t held_bytes() const override { return tally_.held_bytes; }

 private:
  UploadTally& tally_;
  std::size_t bytes_ = 0;
  bool is_last_ = false;
};

class UploadTest : public ::testing::Test {
 protected:
  UploadTest() {
    front_.router().add({.method = Method::kPost,
                         .pattern = "/up",
                         .handler = {},
                         .upload = [this](const Request&) -> std::shared_ptr<Upload> {
                           return std::make_shared<CountingUpload>(tally_);
                         }});
    options_.listen = {"127.0.0.1", 0};
    options_.body_pool_bytes = 1U << 20U;
    options_.body_reserve_bytes = 0;
  }
  testing::RawClient connect() {
    if (server_ == nullptr) server_ = HttpServer::start(options_, front_).value();
    return testing::RawClient(server_->port());
  }

  UploadTally tally_;
  Front front_{{}};
  HttpOptions options_;
  std::unique_ptr<HttpServer> server_;
};

TEST_F(UploadTest, IsLargerThanTheMemoryForBodies) {
  testing::RawClient sender = connect();
  const std::string body(5'000'000, 'x');
  sender.send(testing::post("/up", body) + testing::chunked_post("/up") + testing::chunk(body) +
              testing::chunk(""));
  EXPECT_EQ(sender.read_response().body, "5000000");
  EXPECT_EQ(sender.read_response().body, "5000000");
  EXPECT_LT(tally_.piece_bytes_max, options_.body_pool_bytes);
}

TEST_F(UploadTest, IsSlowerThanOtherBodiesMayBe) {
  options_.body_grace = 1ms;
  testing::RawClient sender = connect();
  sender.send(testing::chunked_post("/up") + testing::chunk("a"));
  while (tally_.tries == 0) std::this_thread::sleep_for(5ms);
  EXPECT_EQ(sender.ask(testing::chunk("b") + testing::chunk("")).body, "2");
}

TEST_F(UploadTest, IsHeldOnlySoLong) {
  options_.upload_hold = 100ms;
  tally_.is_busy = true;
  EXPECT_EQ(connect().ask(testing::post("/up", "a")).status, 503);
  tally_.held_bytes = options_.body_pool_bytes;
  EXPECT_EQ(connect().ask(testing::post("/up", "a")).status, 429);
}

TEST_F(UploadTest, ThatIsQuietTakesNoMemoryFromOthers) {
  options_.upload_hold = 100ms;
  const testing::RawClient starter = connect();
  std::list<testing::RawClient> quiet;
  for (int i = 0; i < 10; ++i) {
    quiet.emplace_back(server_->port());
    ASSERT_EQ(quiet.back().ask(testing::chunked_post("/up", "Expect: 100-continue\r\n")).status,
              100);
  }
  EXPECT_EQ(connect().ask(testing::post("/up", "a")).status, 200);
}

TEST_F(UploadTest, EndsInSilenceOrAtBadFraming) {
  options_.upload_silence = 100ms;
  EXPECT_EQ(connect().ask(testing::chunked_post("/up")).status, 408);
  EXPECT_EQ(connect().ask(testing::chunked_post("/up") + "zz\r\n").status, 400);
  EXPECT_EQ(tally_.tries, 0);
}

TEST_F(UploadTest, ThatIsAtWorkDoesNotKeepTheServerFromStopping) {
  tally_.never_answers = true;
  testing::RawClient sender = connect();
  sender.send(testing::post("/up", "a"));
  while (tally_.tries == 0) std::this_thread::sleep_for(5ms);
  server_->stop(0ns);
  EXPECT_TRUE(sender.is_closed_within(60s));
}

}  // namespace
}  // namespace lynxdb::server
