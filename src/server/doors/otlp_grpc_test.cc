// OTLP over gRPC has the keys and limits of the HTTP route, in the codes of gRPC.
// clang-format off
#include "platform/base/mutex.h"  // Before gRPC: Abseil has macros of the same names.
// clang-format on

#include <grpcpp/create_channel.h>
#include <grpcpp/generic/generic_stub.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <filesystem>
#include <fstream>
#include <future>
#include <iterator>
#include <thread>

#include "ingest/protocols/records_testing.h"
#include "platform/io/port_testing.h"
#include "server/doors/grpc_acceptor.h"
#include "server/testing/keys_fixture.h"

namespace lynxdb::server::testing {
namespace {

class OtlpGrpcTest : public KeysTest {
 protected:
  struct Call {
    std::string message = logs("paid");
    std::string token{};  // "" = the root key.
    grpc_compression_algorithm compression = GRPC_COMPRESS_NONE;
    std::string method = "/opentelemetry.proto.collector.logs.v1.LogsService/Export";
    std::shared_ptr<grpc::Channel> via{};  // Null = a new one.
  };

  // The fixture's first server is replaced by one that has gRPC at the port that it leaves.
  void SetUp() override {
    config_.otlp.grpc_listen = config::Address{"127.0.0.1", server().port()};
    config_.ingest.max_body_bytes = 100'000;
    restart();
  }

  static std::string logs(const std::string& line) {
    using protocols::testing::pb_bytes;
    const auto record = [&](std::uint64_t ns) {
      return pb_bytes(2, protocols::testing::pb_fixed64(1, ns) + pb_bytes(5, pb_bytes(1, line)));
    };
    return pb_bytes(1, pb_bytes(2, record(kNow - 1) + record(kNow)));
  }

  std::shared_ptr<grpc::Channel> channel() {
    grpc::ChannelArguments arguments;
    arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
    return grpc::CreateCustomChannel("ipv4:" + config::address_text(*config_.otlp.grpc_listen),
                                     credentials_, arguments);
  }

  grpc::Status send(const Call& call) {
    grpc::GenericStub stub(call.via ? call.via : channel());
    grpc::ClientContext context;
    context.AddMetadata("authorization", "Bearer " + (call.token.empty() ? root_ : call.token));
    context.set_compression_algorithm(call.compression);
    const grpc::Slice bytes(call.message);
    grpc::CompletionQueue queue;
    const auto reader =
        stub.PrepareUnaryCall(&context, call.method, grpc::ByteBuffer(&bytes, 1), &queue);
    reader->StartCall();
    grpc::ByteBuffer reply;
    grpc::Status status;
    reader->Finish(&reply, &status, nullptr);
    void* tag = nullptr;
    bool is_ok = false;
    queue.Next(&tag, &is_ok);
    return status;
  }
  grpc::StatusCode code(const Call& call) { return send(call).error_code(); }
  std::string stored() { return query_with(root_, "FROM main | stats count").body; }

  std::shared_ptr<grpc::ChannelCredentials> credentials_ = grpc::InsecureChannelCredentials();
};

TEST_F(OtlpGrpcTest, StoresARepeatedRequestOnceHoweverItIsPacked) {
  for (const auto compression : {GRPC_COMPRESS_NONE, GRPC_COMPRESS_GZIP, GRPC_COMPRESS_DEFLATE})
    EXPECT_EQ(code({.message = logs(std::string(1000, 'x')), .compression = compression}),
              grpc::OK);
  EXPECT_EQ(code({.message = ""}), grpc::OK);
  EXPECT_EQ(stored(), "{\"count\":2}\n");
}

TEST_F(OtlpGrpcTest, RefusesForEverWhatIsCutTooLargeOrNoLogs) {
  const grpc::Status cut = send({.message = logs("paid").substr(0, 20)});
  EXPECT_EQ(cut.error_code(), grpc::INVALID_ARGUMENT);
  EXPECT_THAT(cut.error_message(), ::testing::StartsWith("the request is truncated"));
  const std::string large = logs(std::string(100'000, 'x'));
  EXPECT_EQ(code({.message = large}), grpc::RESOURCE_EXHAUSTED);
  const grpc::Status bomb = send({.message = large, .compression = GRPC_COMPRESS_GZIP});
  EXPECT_EQ(bomb.error_code(), grpc::RESOURCE_EXHAUSTED);
  // Only our own limit gives details: gRPC has not unpacked it.
  EXPECT_FALSE(bomb.error_details().empty());
  EXPECT_THAT(bomb.error_details(), ::testing::Not(::testing::HasSubstr("RetryInfo")));
  EXPECT_EQ(code({.method = "/opentelemetry.proto.collector.trace.v1.TraceService/Export"}),
            grpc::UNIMPLEMENTED);
  EXPECT_EQ(stored(), "{\"count\":0}\n");
}

TEST_F(OtlpGrpcTest, RefusesARequestThatItsCallHasNoRoomForAndNamesTheLimit) {
  config_.ingest.max_body_bytes = 100U << 20U;
  restart();
  const grpc::Status large = send({.message = logs(std::string(8U << 20U, 'x'))});
  EXPECT_EQ(large.error_code(), grpc::RESOURCE_EXHAUSTED);
  EXPECT_THAT(large.error_message(), ::testing::HasSubstr("16777216"));
  EXPECT_EQ(code({}), grpc::OK);
}

TEST_F(OtlpGrpcTest, WantsAKeyThatMayWriteThere) {
  EXPECT_EQ(code({.token = "wrong"}), grpc::UNAUTHENTICATED);
  EXPECT_EQ(code({.token = make_key("reader", R"("scope":"query")")}), grpc::PERMISSION_DENIED);
  EXPECT_EQ(code({.token = make_key("shop", R"("scope":"ingest","indexes":["shop"])")}),
            grpc::PERMISSION_DENIED);
  EXPECT_EQ(code({.token = make_key("all", R"("scope":"ingest")")}), grpc::OK);
}

TEST_F(OtlpGrpcTest, AsksForTheRequestAgainWhileItCannotBeStored) {
  store_.fail_appends(Error{ErrorCode::kOverloaded, "not now"});
  const grpc::Status busy = send({});
  EXPECT_EQ(busy.error_code(), grpc::UNAVAILABLE);
  EXPECT_THAT(busy.error_details(), ::testing::HasSubstr("google.rpc.RetryInfo"));
  store_.fail_appends(std::nullopt);
  server().begin_shutdown();
  EXPECT_EQ(code({}), grpc::UNAVAILABLE);
}

TEST_F(OtlpGrpcTest, TakesZstdAndSaysThatItDoesNotTakeSnappy) {
  const std::string plain = logs("paid");
  // A frame of one block that is stored as it is.
  const std::string frame = std::string("\x28\xb5\x2f\xfd\x20") + static_cast<char>(plain.size()) +
                            static_cast<char>(plain.size() << 3U | 1U) +
                            static_cast<char>(plain.size() >> 5U) + '\0' + plain;
  EXPECT_EQ(code({.message = frame}), grpc::OK);
  EXPECT_EQ(stored(), "{\"count\":2}\n");
  const grpc::Status snappy = send({.message = std::string("\xff\x06\0\0sNaPpY", 10)});
  EXPECT_EQ(snappy.error_code(), grpc::INVALID_ARGUMENT);
  EXPECT_THAT(snappy.error_message(), ::testing::HasSubstr("'snappy'; send gzip"));
}

TEST_F(OtlpGrpcTest, AsksForTheRequestAgainWhileTooManyAreArriving) {
  config_.query.global_query_pool_bytes = 16U << 20U;
  restart();
  struct Silent {
    grpc::ClientContext context;
    std::unique_ptr<grpc::GenericClientAsyncReaderWriter> stream;
    grpc::Status status;
  };
  grpc::GenericStub stub(channel());
  grpc::CompletionQueue queue;
  void* tag = nullptr;
  bool is_ok = false;
  std::array<Silent, 90> calls;
  for (Silent& call : calls) {
    call.context.AddMetadata("authorization", "Bearer " + root_);
    call.stream = stub.PrepareCall(&call.context, Call().method, &queue);
    call.stream->StartCall(&call);
    queue.Next(&tag, &is_ok);
  }
  for (Silent& call : calls) call.stream->Finish(&call.status, &call);
  queue.Next(&tag, &is_ok);
  const grpc::Status& refused = static_cast<Silent*>(tag)->status;
  EXPECT_EQ(refused.error_code(), grpc::UNAVAILABLE);
  EXPECT_THAT(refused.error_details(), ::testing::HasSubstr("google.rpc.RetryInfo"));
  for (Silent& call : calls) call.context.TryCancel();
  for (std::size_t ended = 1; ended < calls.size(); ++ended) queue.Next(&tag, &is_ok);
  while (code({}) == grpc::UNAVAILABLE) std::this_thread::yield();
  EXPECT_EQ(stored(), "{\"count\":2}\n");
}

TEST_F(OtlpGrpcTest, AsksForTheRequestAgainBeforeAnOversizedOneUsesUpTheMemory) {
  config_.query.global_query_pool_bytes = 16U << 20U;  // Leaves 64 MB for bodies.
  restart();
  const auto via = channel();
  grpc::GenericStub stub(via);
  grpc::CompletionQueue queue;
  void* tag = nullptr;
  bool is_ok = false;
  grpc::ClientContext context;
  context.AddMetadata("authorization", "Bearer " + root_);
  const auto slow = stub.PrepareCall(&context, Call().method, &queue);
  slow->StartCall(&context);
  queue.Next(&tag, &is_ok);
  EXPECT_EQ(code({.via = via}), grpc::OK);
  EXPECT_NE(code({.message = std::string(100U << 20U, 'x'), .via = via}), grpc::OK);
  grpc::Status status;
  slow->Finish(&status, &context);
  queue.Next(&tag, &is_ok);
  EXPECT_EQ(status.error_code(), grpc::UNAVAILABLE);
  EXPECT_EQ(status.error_message(), "oversized requests are being read");
  EXPECT_EQ(code({.message = logs("again")}), grpc::OK);
  EXPECT_EQ(stored(), "{\"count\":4}\n");
}

TEST(GrpcAcceptor, CountsBytesOnlyWhenAskedAndAlsoThoseThatWereRead) {
  using namespace std::chrono_literals;
  std::promise<int> accepted;
  std::atomic<int> counts = 0;
  std::atomic<std::uint64_t> total = 0;
  const std::uint16_t port = io::testing::free_port();
  GrpcAcceptor acceptor(1);
  ASSERT_TRUE(acceptor.bind({"127.0.0.1", port}));
  acceptor.start([&](int, int connection) { accepted.set_value(connection); },
                 [](const std::string&) {},
                 [&](std::uint64_t bytes) {
                   total += bytes;
                   return ++counts % 2 == 1;
                 });
  const int client = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const sockaddr_in address{
      .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  ASSERT_EQ(::connect(client, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  const int served = accepted.get_future().get();
  for (const int round : {1, 2, 3}) {
    char byte = 'x';
    ASSERT_EQ(::send(client, &byte, 1, 0), 1);
    while (::recv(served, &byte, 1, 0) != 1) std::this_thread::yield();
    if (round == 3) ::close(served);
    std::this_thread::sleep_for(60ms);
    EXPECT_EQ(counts, 2 * (round - 1));
    acceptor.count_bytes();
    for (int waits = 0; waits < 20'000 && counts < 2 * round; ++waits)
      std::this_thread::sleep_for(1ms);
    ASSERT_EQ(counts, 2 * round);
    EXPECT_EQ(total, round == 1 ? 1U : 2U);  // A closed connection holds no memory.
  }
  ::close(client);
}

TEST_F(OtlpGrpcTest, AnswersWhatIsUnderWayBeforeItStops) {
  store_.hold_appends();
  auto under_way = std::async(std::launch::async, [&] { return code({}); });
  while (std::ranges::count(store_.values("_raw"), "paid") < 2) std::this_thread::yield();
  server().begin_shutdown();
  auto stopping = std::async(std::launch::async, [&] { server().stop(std::chrono::minutes(1)); });
  EXPECT_EQ(code({}), grpc::UNAVAILABLE);
  store_.release_appends();
  EXPECT_EQ(under_way.get(), grpc::OK);
}

TEST_F(OtlpGrpcTest, ShowsTheCertificateOfTheServer) {
  config_.tls.enabled = true;
  config_.data_dir = ::testing::TempDir() + "otlp-grpc-" + make_request_id();
  std::filesystem::create_directory(config_.data_dir);
  restart();
  EXPECT_EQ(code({}), grpc::UNAVAILABLE);
  std::ifstream certificate(config_.data_dir + "/tls-cert.pem");
  grpc::SslCredentialsOptions options;
  options.pem_root_certs.assign(std::istreambuf_iterator<char>(certificate), {});
  credentials_ = grpc::SslCredentials(options);
  EXPECT_EQ(code({}), grpc::OK);
  std::filesystem::remove_all(config_.data_dir);
}

TEST_F(OtlpGrpcTest, ATakenPortIsAnErrorAtTheStart) {
  const auto second = Listener::start(config_, nullptr);
  ASSERT_FALSE(second.has_value());
  EXPECT_EQ(second.error().message, "otlp.grpc_listen: cannot listen on " +
                                        config::address_text(*config_.otlp.grpc_listen) +
                                        ": Address already in use");
}

}  // namespace
}  // namespace lynxdb::server::testing
