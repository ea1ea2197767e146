// What a real service says of a bucket whose old versions are kept, and of one whose rules end
// that.
#include <gtest/gtest.h>

#include "platform/base/clock.h"
#include "platform/s3/curl_client.h"
#include "platform/s3/digest.h"
#include "s3/test_bucket.h"

namespace lynxdb::s3 {
namespace {

class BucketCostsOfAService : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!testing::test_endpoint()) GTEST_SKIP() << "runs under tests/s3/radosgw.sh";
    options_ = testing::test_options(*testing::test_endpoint());
    options_.bucket = "costs-" + options_.prefix;
    configure("", "");
  }

  // PUT of the bucket, or of what `query` names about it.
  void configure(const std::string& query, const std::string& xml) {
    CurlClient http({.connections_max = 1, .ca_file = ""});
    CredentialChain credentials(
        default_sources({.environment = process_environment(), .http = &http, .region = ""}),
        base::real_clock());
    S3Client client(options_, *Address::of(options_, "us-east-1"), http, credentials,
                    base::real_clock());
    S3Request request;
    request.method = "PUT";
    if (!query.empty()) request.query = {{query, ""}};
    if (!xml.empty()) request.headers = {{"Content-MD5", to_base64(as_text(md5(xml)))}};
    request.body = xml;
    const auto response = client.send(request);
    ASSERT_TRUE(response) << response.error().message;
    ASSERT_EQ(response->http.status, 200) << response->http.body;
  }
  bool keeps_old_versions() const {
    const auto costs = testing::open_store(options_)->bucket_costs();
    EXPECT_TRUE(costs) << costs.error().message;
    return costs && costs->keeps_old_versions;
  }

  S3Options options_;
};

TEST_F(BucketCostsOfAService, AreThoseOfOldVersionsThatNoRuleEnds) {
  EXPECT_FALSE(keeps_old_versions());
  configure("versioning",
            "<VersioningConfiguration><Status>Enabled</Status>"
            "</VersioningConfiguration>");
  EXPECT_TRUE(keeps_old_versions());
  configure("lifecycle",
            "<LifecycleConfiguration><Rule><ID>old-versions</ID><Status>Enabled</Status>"
            "<Filter><Prefix></Prefix></Filter><NoncurrentVersionExpiration><NoncurrentDays>2"
            "</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>");
  EXPECT_FALSE(keeps_old_versions());
}

}  // namespace
}  // namespace lynxdb::s3
