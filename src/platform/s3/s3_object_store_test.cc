// How the store reads what services answer: errors in words that help, answers that lie or break
// off, checksums that differ. A small server plays the service; tests/s3 has a real one.
#include "platform/s3/s3_object_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>

#include <atomic>
#include <cstdio>
#include <deque>

#include "platform/base/hex.h"
#include "platform/base/stop_scope.h"
#include "platform/io/fault_file.h"
#include "platform/s3/checksum.h"
#include "platform/s3/multipart_upload.h"
#include "platform/s3/testing/test_server.h"
#include "platform/s3/uri.h"

namespace lynxdb::s3 {
namespace {

using testing::Connection;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using testing::Request;
using testing::TestServer;

constexpr std::string_view kSecret = "the-secret-key";
constexpr std::string_view kToken = "the-session-token";

std::string error_xml(std::string_view code, std::string_view more = {}) {
  return fmt::format(
      "<?xml version=\"1.0\"?><Error><Code>{}</Code><Message>said so</Message>{}"
      "<RequestId>R1</RequestId></Error>",
      code, more);
}

class S3Store : public ::testing::Test {
 protected:
  std::unique_ptr<S3ObjectStore> open(TestServer& server, int attempts_max = 3) {
    S3Options options = options_;
    options.bucket = "logs";
    options.region = "eu-west-1";
    options.prefix = "/team/";
    options.endpoint = server.url();
    options.attempts_max = attempts_max;
    options.empty_pages_max = 20;
    options.part_bytes = 1U << 20U;
    options.backoff_first = std::chrono::milliseconds(1);
    options.backoff_max = std::chrono::milliseconds(2);
    S3ObjectStore::Machine machine;
    machine.environment = [](const std::string& name) -> std::optional<std::string> {
      if (name == "AWS_ACCESS_KEY_ID") return "AKID";
      if (name == "AWS_SECRET_ACCESS_KEY") return std::string(kSecret);
      if (name == "AWS_SESSION_TOKEN") return std::string(kToken);
      return std::nullopt;
    };
    auto store = S3ObjectStore::open(options, machine);
    EXPECT_TRUE(store) << store.error().message;
    return std::move(*store);
  }

  // What a put comes to when every request is answered so.
  Error put_error(int status, const std::string& body, const std::string& headers = {}) {
    TestServer server([&](const Request&, Connection& connection) {
      connection.answer(status, body, headers);
      return true;
    });
    const auto done = open(server)->put("k", "x");
    EXPECT_FALSE(done);
    if (done) return {};
    for (const std::string_view secret : {kSecret, kToken}) {
      EXPECT_THAT(done.error().message + done.error().suggestion, Not(HasSubstr(secret)));
    }
    return done.error();
  }

  S3Options options_;
};

// --- Requests ------------------------------------------------------------------------------------

TEST_F(S3Store, SignsAndAddressesEveryRequest) {
  TestServer server([](const Request&, Connection& connection) {
    connection.answer(200, "", "ETag: \"9dd4e461268c8034f5c8564e155c67a6\"\r\n");
    return true;
  });
  EXPECT_TRUE(open(server)->put("a b/c+d", "x"));
  ASSERT_EQ(server.requests().size(), 1U);
  const Request request = server.requests().front();
  EXPECT_EQ(request.method, "PUT");
  EXPECT_EQ(request.target, "/logs/team/a%20b/c%2Bd");
  EXPECT_EQ(request.body, "x");
  EXPECT_EQ(request.header("host"), server.authority());
  EXPECT_EQ(request.header("content-md5"), "ndTkYSaMgDT1yFZOFVxnpg==");
  EXPECT_EQ(request.header("x-amz-security-token"), kToken);
  EXPECT_EQ(request.header("x-amz-content-sha256"),
            "2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881");
  EXPECT_THAT(request.header("authorization"),
              HasSubstr("/eu-west-1/s3/aws4_request, SignedHeaders=content-md5;content-type;host;"
                        "x-amz-content-sha256;x-amz-date;x-amz-security-token, Signature="));
  EXPECT_THAT(request.raw, Not(HasSubstr(kSecret)));
}

TEST_F(S3Store, CreatesAnObjectWithAConditionalWrite) {
  TestServer server([](const Request& request, Connection& connection) {
    EXPECT_EQ(request.header("if-none-match"), "*");
    connection.answer(std::stoi(request.target.substr(request.target.rfind('/') + 1)), "",
                      "ETag: \"9dd4e461268c8034f5c8564e155c67a6\"\r\n");
    return true;
  });
  const auto store = open(server);
  EXPECT_TRUE(store->put_new("200", "x").value());
  EXPECT_FALSE(store->put_new("412", "x").value());
  EXPECT_EQ(store->stats().errors, 0U);
  EXPECT_EQ(store->put_new("409", "x").error().code, ErrorCode::kUnavailable);
}

TEST_F(S3Store, LooksFirstWhereConditionalWritesAreRefused) {
  TestServer server([](const Request& request, Connection& connection) {
    if (!request.header("if-none-match").empty()) {
      connection.answer(501, error_xml("NotImplemented"));
    } else {
      connection.answer(request.method == "HEAD" ? 404 : 200, "",
                        "ETag: \"9dd4e461268c8034f5c8564e155c67a6\"\r\n");
    }
    return true;
  });
  const auto store = open(server);
  EXPECT_TRUE(store->put_new("a", "x").value());
  EXPECT_TRUE(store->put_new("b", "x").value());
  std::string methods;
  for (const Request& request : server.requests()) methods += request.method + " ";
  EXPECT_EQ(methods, "PUT HEAD PUT HEAD PUT ");
}

TEST_F(S3Store, KeepsItsConnection) {
  TestServer server([](const Request&, Connection& connection) {
    connection.answer(404, error_xml("NoSuchKey"));
    return true;
  });
  const auto store = open(server);
  for (int i = 0; i < 5; ++i) EXPECT_FALSE(store->get("k", {0, 1}));
  EXPECT_EQ(server.requests().size(), 5U);
  EXPECT_EQ(server.connections(), 1);
}

TEST_F(S3Store, OutlivesAConnectionThatTheServerDropped) {
  TestServer server([](const Request&, Connection& connection) {
    connection.answer(200, "", "ETag: \"9dd4e461268c8034f5c8564e155c67a6\"\r\n");
    return false;  // Closed although it promised to keep it.
  });
  const auto store = open(server, 1);
  for (int i = 0; i < 5; ++i) EXPECT_TRUE(store->put("k", "x"));
}

// --- Errors --------------------------------------------------------------------------------------

// A query whose time is over, or whose client has left.
TEST_F(S3Store, DoesNotWaitForAnAnswerThatNobodyWaitsFor) {
  TestServer silent([](const Request&, Connection&) { return true; });
  const auto store = open(silent);
  const auto asks = [&] { return !silent.requests().empty(); };
  const base::StopScope scope(asks);
  const auto read = store->get("k", {0, 1});
  ASSERT_FALSE(read);
  EXPECT_THAT(read.error().message, HasSubstr("no answer in time"));
  EXPECT_EQ(silent.requests().size(), 1U);
}

TEST_F(S3Store, SaysWhatThePersonMustDo) {
  const Error denied = put_error(403, error_xml("AccessDenied"));
  EXPECT_EQ(denied.code, ErrorCode::kInvalidArgument);
  EXPECT_EQ(denied.message, "S3 put k: the service answers 403 AccessDenied: said so (request R1)");
  EXPECT_THAT(denied.suggestion, HasSubstr("s3:PutObject"));

  const Error elsewhere =
      put_error(400, error_xml("AuthorizationHeaderMalformed", "<Region>us-west-2</Region>"));
  EXPECT_THAT(elsewhere.message, HasSubstr("is in the region us-west-2, not in eu-west-1"));
  EXPECT_THAT(elsewhere.suggestion, HasSubstr("storage.s3_region to us-west-2"));

  const Error moved =
      put_error(301, error_xml("PermanentRedirect"), "x-amz-bucket-region: ap-south-1\r\n");
  EXPECT_THAT(moved.message, HasSubstr("region ap-south-1"));

  const Error skewed = put_error(403, error_xml("RequestTimeTooSkewed"));
  EXPECT_THAT(skewed.suggestion, HasSubstr("NTP"));
}

TEST_F(S3Store, RepeatsOnlyWhatMayPass) {
  const auto requests_for = [&](int status, std::string_view code) {
    std::atomic<int> requests{0};
    TestServer server([&](const Request&, Connection& connection) {
      ++requests;
      connection.answer(status, code.empty() ? "" : error_xml(code));
      return true;
    });
    EXPECT_FALSE(open(server)->put("k", "x"));
    return requests.load();
  };
  EXPECT_EQ(requests_for(503, "SlowDown"), 3);
  EXPECT_EQ(requests_for(500, "InternalError"), 3);
  EXPECT_EQ(requests_for(502, ""), 3);
  EXPECT_EQ(requests_for(429, ""), 3);
  EXPECT_EQ(requests_for(400, "RequestTimeout"), 3);
  EXPECT_EQ(requests_for(403, "ExpiredToken"), 2);  // Once more with other credentials.
  EXPECT_EQ(requests_for(403, "AccessDenied"), 1);
  EXPECT_EQ(requests_for(400, "InvalidRequest"), 1);
  EXPECT_EQ(requests_for(501, "NotImplemented"), 1);
}

TEST_F(S3Store, ShowsNoMoreOfAnAnswerThanALine) {
  const Error error = put_error(400, "<Error><Code>Bad\nCode</Code><Message>" +
                                         std::string(100'000, 'x') + "</Message></Error>");
  EXPECT_LT(error.message.size(), 400U);
  EXPECT_THAT(error.message, Not(HasSubstr("\n")));
  EXPECT_THAT(put_error(418, "<html>"), ::testing::Field(&Error::message, HasSubstr("418")));
}

// --- Answers that lie ----------------------------------------------------------------------------

TEST_F(S3Store, ComparesWhatWasStoredWithWhatWasGiven) {
  const auto put = [&](const std::string& headers, const std::string& stored) {
    TestServer server([&](const Request& request, Connection& connection) {
      if (request.method == "HEAD") {
        connection.write(
            fmt::format("HTTP/1.1 200 OK\r\nContent-Length: {}\r\nLast-Modified: Wed, "
                        "12 Oct 2009 17:50:00 GMT\r\n{}\r\n",
                        stored.size(), headers));
      } else {
        connection.answer(200, request.method == "GET" ? stored : "", headers);
      }
      return true;
    });
    const auto done = open(server)->put("k", "x");
    return done ? std::string("stored") : std::string(to_string(done.error().code));
  };
  const std::string other = "ETag: \"00000000000000000000000000000000\"\r\n";
  const std::string kms = "x-amz-server-side-encryption: aws:kms\r\n";
  EXPECT_EQ(put("ETag: \"9dd4e461268c8034f5c8564e155c67a6\"\r\n", "nobody looks"), "stored");
  for (const std::string& etag : {other, std::string("ETag: \"opaque\"\r\n"), std::string()}) {
    EXPECT_EQ(put(etag, "x"), "stored");
    EXPECT_EQ(put(etag, "y"), "corruption");
    EXPECT_EQ(put(etag, "xy"), "corruption");
  }
  EXPECT_EQ(put(other + kms, "y"), "stored");  // It could be read only with the key: the length.
  EXPECT_EQ(put(other + kms, "xy"), "corruption");
}

TEST_F(S3Store, TakesNoOtherRangeThanItAskedFor) {
  const auto get = [&](int status, const std::string& body, const std::string& headers) {
    TestServer server([&](const Request&, Connection& connection) {
      connection.answer(status, body, headers);
      return true;
    });
    const auto bytes = open(server)->get("k", {2, 3});
    return bytes ? *bytes : std::string(to_string(bytes.error().code));
  };
  EXPECT_EQ(get(206, "cde", "Content-Range: bytes 2-4/9\r\n"), "cde");
  EXPECT_EQ(get(206, "cd", "Content-Range: bytes 2-3/4\r\n"), "corruption");
  EXPECT_EQ(get(206, "cd", "Content-Range: bytes 2-4/9\r\n"),
            "unavailable");  // Cut off, each time.
  EXPECT_EQ(get(206, "cdef", ""), "corruption");
  EXPECT_EQ(get(200, "abc", ""), "corruption");
  EXPECT_EQ(get(200, std::string(100'000, 'x'), ""), "corruption");
  EXPECT_EQ(get(416, error_xml("InvalidRange"), ""), "corruption");
}

TEST_F(S3Store, EndsAListThatDoesNotGetOn) {
  const std::string object =
      "<Contents><Key>team/a</Key><Size>1</Size>"
      "<LastModified>2009-10-12T17:50:30.000Z</LastModified></Contents>";
  const auto list = [&](const std::string& inside, std::string_view after) {
    TestServer server([&](const Request&, Connection& connection) {
      connection.answer(200, "<ListBucketResult>" + inside + "</ListBucketResult>");
      return true;
    });
    const auto page = open(server)->list("", after, 10);
    return page ? std::string("page") : std::string(to_string(page.error().code));
  };
  const std::string more = "<IsTruncated>true</IsTruncated>";
  EXPECT_EQ(list(object, ""), "page");
  EXPECT_EQ(list(more + object, ""), "page");
  EXPECT_EQ(list(more + object, "a"), "parse");
  EXPECT_EQ(list(more, ""), "parse");
  EXPECT_EQ(list("<Contents><Key>other/a</Key><Size>1</Size><LastModified>2009-10-12T17:50:30Z"
                 "</LastModified></Contents>",
                 ""),
            "parse");
}

std::string query_value(const Request& request, const std::string& name) {
  const std::size_t at = request.target.find(name + "=");
  if (at == std::string::npos) return "";
  const std::size_t begin = at + name.size() + 1;
  return *percent_decode(request.target.substr(begin, request.target.find('&', begin) - begin));
}

std::string list_xml(const std::vector<std::string>& keys, const std::string& next_token) {
  std::string xml =
      fmt::format("<ListBucketResult><IsTruncated>{}</IsTruncated>", !next_token.empty());
  if (!next_token.empty())
    xml += "<NextContinuationToken>" + next_token + "</NextContinuationToken>";
  for (const std::string& key : keys)
    xml += "<Contents><Key>team/" + key +
           "</Key><Size>1</Size><LastModified>2020-01-01T00:00:00Z</LastModified></Contents>";
  return xml + "</ListBucketResult>";
}

// A versioned bucket that scans four entries per request. Entry N has the key "kNN", and is an
// object if its character is 'o', else a delete marker.
TestServer::Handler bucket_with_markers(const std::string& entries) {
  return [entries](const Request& request, Connection& connection) {
    const std::string token = query_value(request, "continuation-token");
    const std::string after = query_value(request, "start-after");
    EXPECT_TRUE(token.empty() || after.empty());
    constexpr std::string_view kTokenStart = "a+/=%41 ";
    std::size_t at = after.empty() ? 0 : std::stoul(after.substr(after.size() - 2)) + 1;
    if (!token.empty()) {
      EXPECT_TRUE(token.starts_with(kTokenStart)) << token;
      at = std::stoul(token.substr(kTokenStart.size()));
    }
    const std::size_t scanned = std::min(4UL, std::stoul(query_value(request, "max-keys")));
    std::vector<std::string> keys;
    for (const std::size_t end = std::min(at + scanned, entries.size()); at < end; ++at)
      if (entries[at] == 'o') keys.push_back(fmt::format("k{:02}", at));
    connection.answer(
        200, list_xml(keys, at < entries.size() ? fmt::format("{}{}", kTokenStart, at) : ""));
    return true;
  };
}

TEST_F(S3Store, FillsItsPagesAcrossRunsOfDeleteMarkers) {
  for (const std::string entries :
       {"", "-------------", "------------oo", "o------------", "oo-o----------ooooo-o--------o",
        "----------------------------------------o"}) {
    std::vector<std::string> expected;
    for (std::size_t at = 0; at < entries.size(); ++at)
      if (entries[at] == 'o') expected.push_back(fmt::format("k{:02}", at));
    TestServer server(bucket_with_markers(entries));
    const auto store = open(server);
    for (const std::size_t limit : {1U, 3U, 1000U}) {
      std::vector<std::string> keys;
      for (bool more = true; more;) {
        const auto page = store->list("", keys.empty() ? "" : keys.back(), limit);
        ASSERT_TRUE(page) << entries << ": " << page.error().message;
        ASSERT_EQ(page->objects.size(), std::min(limit, expected.size() - keys.size())) << entries;
        more = page->more;
        ASSERT_FALSE(more && page->objects.empty()) << entries;
        for (const io::ObjectInfo& object : page->objects) keys.push_back(object.key);
      }
      EXPECT_EQ(keys, expected) << entries << ", limit " << limit;
    }
  }
}

TEST_F(S3Store, GivesUpOnAListingThatNeverEnds) {
  struct Case {
    std::vector<std::string> keys;
    int different_tokens;
    std::size_t requests;
    const char* message;
  };
  for (const Case& test :
       {Case{{}, 1000, 21, "after 20 empty pages"}, Case{{}, 2, 21, "after 20 empty pages"},
        Case{{}, 1, 2, "no progress"}, Case{{"a", "b"}, 1000, 2, "no progress"}}) {
    std::atomic<int> requests{0};
    TestServer server([&](const Request&, Connection& connection) {
      connection.answer(200,
                        list_xml(test.keys, std::to_string(++requests % test.different_tokens)));
      return true;
    });
    const auto page = open(server)->list("", "", 10);
    ASSERT_FALSE(page);
    EXPECT_THAT(page.error().message, HasSubstr(test.message));
    EXPECT_EQ(server.requests().size(), test.requests);
  }
}

TEST_F(S3Store, ReportsAFailureInTheMiddleOfAPage) {
  TestServer server([](const Request& request, Connection& connection) {
    if (query_value(request, "continuation-token").empty())
      connection.answer(200, list_xml({"a"}, "next"));
    else
      connection.answer(503, error_xml("SlowDown"));
    return true;
  });
  const auto page = open(server)->list("", "", 10);
  ASSERT_FALSE(page);
  EXPECT_EQ(page.error().code, ErrorCode::kUnavailable);
}

TEST_F(S3Store, RepeatsTheKeysThatTheServiceWasTooBusyToDelete) {
  std::atomic<int> requests{0};
  TestServer server([&](const Request& request, Connection& connection) {
    ++requests;
    const bool is_first = request.body.find("team/b") != std::string::npos;
    connection.answer(200, is_first ? "<DeleteResult><Error><Key>team/a</Key><Code>InternalError"
                                      "</Code></Error></DeleteResult>"
                                    : "<DeleteResult/>");
    return true;
  });
  const std::vector<std::string> keys = {"a", "b"};
  EXPECT_TRUE(open(server)->remove(keys));
  EXPECT_EQ(requests, 2);
  EXPECT_EQ(server.requests().at(1).body,
            "<Delete><Quiet>true</Quiet><Object><Key>team/a</Key></Object></Delete>");
}

TEST_F(S3Store, ReportsTheKeyThatItMayNotDelete) {
  TestServer server([&](const Request&, Connection& connection) {
    connection.answer(200,
                      "<DeleteResult><Error><Key>team/a</Key><Code>AccessDenied</Code><Message>no"
                      "</Message></Error></DeleteResult>");
    return true;
  });
  const std::vector<std::string> keys = {"a", "b"};
  const auto done = open(server)->remove(keys);
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, ErrorCode::kInvalidArgument);
  EXPECT_THAT(done.error().message, HasSubstr("AccessDenied"));
}

// --- Multipart -----------------------------------------------------------------------------------

TEST(PartSize, IsSoLargeThatAFileFits) {
  constexpr std::uint64_t kMiB = 1U << 20U;
  EXPECT_EQ(part_size_for(0, 16 * kMiB), 16 * kMiB);
  EXPECT_EQ(part_size_for(100'000 * kMiB, 16 * kMiB), 16 * kMiB);
  for (const std::uint64_t size : {200'000 * kMiB, 5'000'000 * kMiB, 160'000 * kMiB + 1}) {
    const std::uint64_t part = part_size_for(size, 16 * kMiB);
    EXPECT_LE((size + part - 1) / part, kPartsMax);
  }
}

// A service that puts parts together. Its ETags are as a test wants them.
class PartsService {
 public:
  std::string etag_of_all = "\"00000000000000000000000000000000-2\"";
  std::string headers_of_object;
  // What it says instead of an ETag, one after the other, after "200 OK".
  std::deque<std::string> failures;

  bool answer(const Request& request, Connection& connection) {
    const bool is_for_upload = request.target.find("uploadId=") != std::string::npos;
    if (request.target.find("uploads=") != std::string::npos) {
      connection.answer(200,
                        "<InitiateMultipartUploadResult><UploadId>U&amp;1</UploadId>"
                        "</InitiateMultipartUploadResult>");
    } else if (request.method == "PUT") {
      object_ += request.body;
      connection.answer(200, "", "ETag: \"00000000000000000000000000000001\"\r\n");
    } else if (request.method == "POST" && !failures.empty()) {
      connection.answer(200, failures.front());
      failures.pop_front();
    } else if (request.method == "POST") {
      connection.answer(200, "<CompleteMultipartUploadResult><ETag>" + etag_of_all +
                                 "</ETag></CompleteMultipartUploadResult>");
    } else if (request.method == "DELETE" && is_for_upload) {
      connection.answer(204, "");
    } else {
      answer_object(request, connection);
    }
    return true;
  }
  void damage() { object_.back() ^= 1; }

 private:
  void answer_object(const Request& request, Connection& connection) const {
    if (request.method == "HEAD") {
      return connection.write(
          fmt::format("HTTP/1.1 200 OK\r\nContent-Length: {}\r\nLast-Modified: Wed, 12 Oct 2009 "
                      "17:50:00 GMT\r\n{}\r\n",
                      object_.size(), headers_of_object));
    }
    std::size_t first = 0;
    std::size_t last = 0;
    EXPECT_EQ(std::sscanf(request.header("range").c_str(), "bytes=%zu-%zu", &first, &last), 2);
    connection.answer(206, object_.substr(first, last - first + 1));
  }

  std::string object_;
};

class S3Parts : public S3Store {
 protected:
  S3Parts() { disk_.set_contents("/f", std::string(3U << 19U, 'x')); }

  Result<> put_file() {
    const auto file = *disk_.open("/f", io::OpenMode::kRead);
    return open(server_)->put_file("f", *file);
  }
  int requests(std::string_view method, std::string_view target) const {
    int count = 0;
    for (const Request& request : server_.requests())
      count += request.method == method && request.target.find(target) != std::string::npos ? 1 : 0;
    return count;
  }

  io::FaultFileSystem disk_;
  PartsService service_;
  TestServer server_{[this](const Request& request, Connection& connection) {
    return service_.answer(request, connection);
  }};
};

TEST_F(S3Parts, AskForEncryptionOnlyWhenTheUploadBegins) {
  options_.sse_kms_key_id = "alias/logs";
  ASSERT_TRUE(put_file());
  ASSERT_EQ(requests("POST", "uploads="), 1);
  for (const Request& request : server_.requests()) {
    const bool begins = request.target.ends_with("uploads=");
    EXPECT_EQ(request.header("x-amz-server-side-encryption"), begins ? "aws:kms" : "");
    EXPECT_EQ(request.header("x-amz-server-side-encryption-aws-kms-key-id"),
              begins ? "alias/logs" : "");
  }
}

TEST_F(S3Store, AdvisesNoPermissionAgainstAnExplicitDeny) {
  const Error error = put_error(
      403, "<Error><Code>AccessDenied</Code><Message>with an explicit deny</Message></Error>");
  EXPECT_THAT(error.suggestion, HasSubstr("storage.s3_sse"));
  EXPECT_THAT(error.suggestion, Not(HasSubstr("s3:PutObject")));
}

// As MinIO with auto-encryption: neither parts nor the whole have an MD5, and only HEAD says why.
TEST_F(S3Parts, AreStoredWhereETagsAreNoChecksums) {
  service_.headers_of_object = "x-amz-server-side-encryption: aws:kms\r\n";
  const auto done = put_file();
  EXPECT_TRUE(done) << done.error().message;
  EXPECT_EQ(requests("GET", "/f"), 0);
}

// As Ceph, which names no ETag when it has put parts together.
TEST_F(S3Parts, AreNotReadBackWhereTheObjectHasTheirChecksum) {
  const std::string content(3U << 19U, 'x');
  const std::vector<Md5> parts = {md5(content.substr(0, 1U << 20U)),
                                  md5(content.substr(1U << 20U))};
  service_.etag_of_all = "";
  service_.headers_of_object = "ETag: \"" + multipart_etag(parts) + "\"\r\n";
  const auto done = put_file();
  EXPECT_TRUE(done) << done.error().message;
  EXPECT_EQ(requests("GET", "/f"), 0);
}

TEST_F(S3Parts, AreReadBackWhereNobodySaysWhyAnETagDiffers) {
  const auto done = put_file();
  EXPECT_TRUE(done) << done.error().message;
  EXPECT_EQ(requests("GET", "/f"), 1);
}

TEST_F(S3Parts, AreNotTakenForStoredWhenTheyWereChanged) {
  TestServer damaging([this](const Request& request, Connection& connection) {
    if (request.method == "POST" && request.target.find("uploadId=") != std::string::npos)
      service_.damage();
    return service_.answer(request, connection);
  });
  const auto file = *disk_.open("/f", io::OpenMode::kRead);
  const auto done = open(damaging)->put_file("f", *file);
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, ErrorCode::kCorruption);
}

// S3 may fail, or end, after it has answered "200 OK".
TEST_F(S3Parts, ArePutTogetherAgainWithoutBeingSentAgain) {
  service_.failures = {error_xml("InternalError"), "<CompleteMultipartUpl"};
  const auto done = put_file();
  EXPECT_TRUE(done) << done.error().message;
  EXPECT_EQ(requests("PUT", "partNumber="), 2);
  EXPECT_EQ(requests("POST", "uploadId="), 3);
}

TEST_F(S3Parts, AreGivenUpWhenTheyCannotBePutTogether) {
  service_.failures.assign(10, error_xml("InternalError"));
  const auto done = put_file();
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, ErrorCode::kUnavailable);
  EXPECT_EQ(requests("POST", "uploadId="), 3);
  EXPECT_EQ(server_.requests().back().method, "DELETE");
  EXPECT_EQ(server_.requests().back().target, "/logs/team/f?uploadId=U%261");
}

// --- What a bucket costs -------------------------------------------------------------------------

TEST_F(S3Store, SeesWhatABucketKeepsForEver) {
  const auto costs = [&](const std::string& versioning, const std::string& rules) {
    TestServer server([&](const Request& request, Connection& connection) {
      if (request.target.find("versioning") != std::string::npos) {
        connection.answer(200,
                          "<VersioningConfiguration>" + versioning + "</VersioningConfiguration>");
      } else if (rules.empty()) {
        connection.answer(404, error_xml("NoSuchLifecycleConfiguration"));
      } else {
        connection.answer(200, "<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>");
      }
      return true;
    });
    const auto found = open(server)->bucket_costs();
    EXPECT_TRUE(found) << found.error().message;
    EXPECT_EQ(found->has_versions, !versioning.empty());
    EXPECT_FALSE(found->may_soft_delete);
    return found->keeps_old_versions;
  };
  const std::string on = "<Status>Enabled</Status>";
  const std::string ends =
      "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
      "</NoncurrentVersionExpiration>";
  EXPECT_FALSE(costs("", ""));
  EXPECT_TRUE(costs(on, ""));
  const std::string suspended = "<Status>Suspended</Status>";
  EXPECT_TRUE(costs(suspended, ""));
  EXPECT_FALSE(costs(suspended, "<Rule>" + on + "<Filter/>" + ends + "</Rule>"));
  EXPECT_TRUE(costs(on, "<Rule>" + on +
                            "<Filter/><NoncurrentVersionExpiration><NewerNoncurrentVersions>1"
                            "</NewerNoncurrentVersions></NoncurrentVersionExpiration></Rule>"));
  EXPECT_FALSE(costs(on, "<Rule>" + on + "<Filter/>" + ends + "</Rule>"));
  EXPECT_FALSE(costs(on, "<Rule>" + on + "<Prefix>te</Prefix>" + ends + "</Rule>"));
  EXPECT_TRUE(
      costs(on, "<Rule>" + on + "<Filter><Prefix>other</Prefix></Filter>" + ends + "</Rule>"));
  EXPECT_TRUE(
      costs(on, "<Rule>" + on + "<Filter><Tag><Key>a</Key></Tag></Filter>" + ends + "</Rule>"));
  EXPECT_TRUE(costs(on, "<Rule><Status>Disabled</Status><Filter/>" + ends + "</Rule>"));
}

TEST(Gcs, IsRecognisedAndItsLifecycleRulesAreRead) {
  const auto is_gcs = [](const std::string& endpoint) {
    return Address::of({.bucket = "logs", .endpoint = endpoint}, "auto").value().is_gcs();
  };
  EXPECT_TRUE(is_gcs("https://storage.googleapis.com"));
  EXPECT_FALSE(is_gcs("https://minio.example.com"));
  const auto rule = [](std::string_view action, std::string_view condition) {
    return parse_lifecycle(
               fmt::format("<LifecycleConfiguration><Rule><Action><{}/></Action><Condition>{}"
                           "</Condition></Rule></LifecycleConfiguration>",
                           action, condition),
               "team/")
        .value();
  };
  constexpr std::string_view kAbort = "AbortIncompleteMultipartUpload";
  EXPECT_TRUE(rule(kAbort, "<Age>1</Age>").ends_lost_uploads);
  EXPECT_TRUE(rule(kAbort, "<MatchesPrefix>te</MatchesPrefix>").ends_lost_uploads);
  EXPECT_FALSE(rule(kAbort, "<MatchesPrefix>other</MatchesPrefix>").ends_lost_uploads);
  EXPECT_FALSE(rule("Delete", "<Age>1</Age>").ends_lost_uploads);
  EXPECT_TRUE(rule("Delete", "<IsLive>false</IsLive>").expires_old_versions);
  EXPECT_FALSE(rule("Delete", "<IsLive>true</IsLive>").expires_old_versions);
}

TEST(S3Credentials, TransientFailuresAreRetriedWithinARequest) {
  struct Case {
    int status;
    int failures;
    int expected_calls;
  };
  for (const Case& test : {Case{503, 2, 3}, Case{503, 9, 3}, Case{403, 9, 1}}) {
    std::atomic<int> calls{0};
    TestServer server([&](const Request& request, Connection& connection) {
      if (request.target != "/agent")
        connection.answer(404, "");
      else if (++calls <= test.failures)
        connection.answer(test.status, "");
      else
        connection.answer(200, R"({"AccessKeyId":"A","SecretAccessKey":"s","Token":"t",)"
                               R"("Expiration":"2200-01-01T00:00:00Z"})");
      return true;
    });
    S3ObjectStore::Machine machine;
    machine.environment = [&](const std::string& name) -> std::optional<std::string> {
      if (name == "AWS_CONTAINER_CREDENTIALS_FULL_URI") return server.url() + "/agent";
      if (name == "AWS_EC2_METADATA_DISABLED") return "true";
      return std::nullopt;
    };
    const auto store = S3ObjectStore::open({.bucket = "logs",
                                            .endpoint = server.url(),
                                            .attempts_max = 3,
                                            .backoff_first = std::chrono::milliseconds(1)},
                                           machine);
    const Error error = store.value()->head("k").error();
    EXPECT_EQ(error.code == ErrorCode::kNotFound, test.failures < 3) << error.message;
    EXPECT_EQ(calls, test.expected_calls);
  }
}

// --- Options -------------------------------------------------------------------------------------

TEST(S3Options, AreCheckedBeforeAnybodyIsAsked) {
  const auto open = [](const std::string& bucket, const std::string& prefix,
                       const std::string& endpoint, const std::string& region) {
    S3Options options;
    options.bucket = bucket;
    options.prefix = prefix;
    options.endpoint = endpoint;
    options.region = region;
    const auto store = S3ObjectStore::open(options);
    return store ? std::string("fine") : store.error().message;
  };
  EXPECT_EQ(open("logs", "a/b", "http://minio:9000", "eu"), "fine");
  EXPECT_THAT(open("s3://logs", "", "", "eu"), HasSubstr("bucket name"));
  EXPECT_THAT(open("lo", "", "", "eu"), HasSubstr("bucket name"));
  EXPECT_THAT(open("logs", "../x", "", "eu"), HasSubstr("prefix"));
  EXPECT_THAT(open("logs", "", "minio:9000", "eu"), HasSubstr("storage.s3_endpoint"));
  EXPECT_THAT(open("logs", "", "", "eu/west"), HasSubstr("region"));
}

std::string url_of(const S3Options& options, std::string_view region) {
  const auto address = Address::of(options, region);
  EXPECT_TRUE(address);
  return address->url(address->object_path("k y"), "");
}

TEST(Addresses, AreThoseOfTheService) {
  S3Options options;
  options.bucket = "logs";
  EXPECT_EQ(url_of(options, "eu-west-1"), "https://logs.s3.eu-west-1.amazonaws.com/k%20y");
  for (const auto& [region, domain] :
       {std::pair("us-gov-west-1", "amazonaws.com"), std::pair("cn-north-1", "amazonaws.com.cn"),
        std::pair("eusc-de-east-1", "amazonaws.eu"), std::pair("us-iso-east-1", "c2s.ic.gov"),
        std::pair("us-isob-east-1", "sc2s.sgov.gov"), std::pair("eu-isoe-west-1", "cloud.adc-e.uk"),
        std::pair("us-isof-south-1", "csp.hci.ic.gov")}) {
    EXPECT_EQ(url_of(options, region), fmt::format("https://logs.s3.{}.{}/k%20y", region, domain));
  }
  options.force_path_style = true;
  options.prefix = "a/b/";
  EXPECT_EQ(url_of(options, "eu-west-1"), "https://s3.eu-west-1.amazonaws.com/logs/a/b/k%20y");
  options.force_path_style = false;
  options.endpoint = "https://account.r2.cloudflarestorage.com";
  EXPECT_EQ(url_of(options, "auto"), "https://logs.account.r2.cloudflarestorage.com/a/b/k%20y");
  options.endpoint = "http://10.0.0.1:9000/base";  // No name can stand before an address.
  EXPECT_EQ(url_of(options, "x"), "http://10.0.0.1:9000/base/logs/a/b/k%20y");
  options.endpoint = "https://s3.example.com";
  options.bucket = "my.logs";  // No certificate is for two names before the service's.
  EXPECT_EQ(url_of(options, "x"), "https://s3.example.com/my.logs/a/b/k%20y");
}

TEST(Backoffs, EndWhenNobodyWaitsAnyMore) {
  Backoff backoff(std::chrono::seconds(1), std::chrono::seconds(1));
  EXPECT_TRUE(Backoff(std::chrono::milliseconds(1), std::chrono::milliseconds(1)).pause(1));
  const auto asks = [] { return true; };
  const base::StopScope scope(asks);
  EXPECT_FALSE(backoff.pause(1));
}

TEST(Backoffs, DoubleAndVary) {
  using std::chrono::milliseconds;
  const auto length = [](int attempt, std::uint64_t random) {
    return Backoff::length(attempt, milliseconds(100), milliseconds(5'000), random);
  };
  EXPECT_EQ(length(1, 0), milliseconds(50));
  EXPECT_EQ(length(1, 50), milliseconds(100));
  EXPECT_EQ(length(3, 0), milliseconds(200));
  EXPECT_EQ(length(1'000, 2'500), milliseconds(5'000));
  for (std::uint64_t random = 0; random < 1'000; ++random) {
    EXPECT_LE(length(2, random), milliseconds(200));
  }
}

TEST(ETags, OfPartsAreMadeOfTheirChecksums) {
  const std::vector<Md5> parts = {md5("a"), md5("b")};
  EXPECT_EQ(
      multipart_etag(parts),
      base::to_hex(as_text(md5(std::string(as_text(md5("a"))) + std::string(as_text(md5("b")))))) +
          "-2");
}

TEST_F(S3Store, RepeatsAThrottledReadForAsLongAsOthersAreServed) {
  std::unique_ptr<S3ObjectStore> store;
  std::atomic<int> refusals{0};
  TestServer server([&](const Request& request, Connection& connection) {
    const bool is_refused = request.target.ends_with("/busy") && ++refusals <= 10;
    EXPECT_TRUE(!is_refused || store->get("other", {0, 2}));
    connection.answer(is_refused ? 503 : 206, is_refused ? error_xml("SlowDown") : "ab");
    return true;
  });
  store = open(server, /*attempts_max=*/3);
  EXPECT_EQ(store->get("busy", {0, 2}).value(), "ab");
  EXPECT_GE(store->stats().throttled, 9U);
  EXPECT_LT(store->stats().read_window, options_.connections_max);
}

TEST_F(S3Store, SendsAHeldReadAgainAndTakesTheFirstAnswer) {
  std::atomic<int> requests{0};
  TestServer server([&](const Request&, Connection& connection) {
    if (++requests > 1) connection.answer(206, "ab");
    return true;
  });
  const auto store = open(server, /*attempts_max=*/1);
  EXPECT_EQ(store->get("k", {0, 2}).value(), "ab");
  EXPECT_EQ(store->stats().hedges, 1U);
  EXPECT_EQ(store->stats().requests, 2U);
}

}  // namespace
}  // namespace lynxdb::s3
