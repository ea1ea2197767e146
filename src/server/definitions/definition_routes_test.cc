// A kind that is only declared gets routes, permissions, audiences, previews and audit records.
#include "server/definitions/definition_routes.h"

#include <gmock/gmock.h>

#include "consensus/metadata/local_metadata.h"
#include "ingest/core/testing/memory_sink.h"
#include "platform/config/server_config.h"
#include "platform/io/memory_file.h"
#include "services/auth/caller.h"
#include "services/catalog/testing.h"

namespace lynxdb::server {
namespace {

using ::testing::HasSubstr;

class DefinitionRoutesTest : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(store_->propose(metadata::CreateCluster{"test"}));
    ASSERT_TRUE(store_->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}));
  }

  // `who`: "admin", "reader", or the index that a query key is restricted to.
  Request request(const std::string& who, const std::string& kind, const std::string& body = "",
                  const std::string& query = "") {
    const auto key = std::make_shared<metadata::ApiKey>();
    key->name = who;
    key->scope = who == "admin" ? metadata::KeyScope::kAdmin : metadata::KeyScope::kQuery;
    if (who != "admin" && who != "reader") key->indexes = {who};
    auth::Caller::Request origin;
    origin.key = key;
    Request made;
    made.caller = std::make_shared<auth::Caller>(origin, audit_);
    if (!kind.empty()) made.path_parameters.add("kind", kind);
    made.path_parameters.add("name", "a");
    made.query = parse_query_string(query);
    made.body->insert(0, body);
    made.body_bytes = body.size();
    return made;
  }

  std::size_t stored(std::string_view kind) { return store_->state()->records.list(kind).size(); }

  io::MemoryFileSystem files_{base::real_clock()};
  std::unique_ptr<metadata::LocalMetadata> store_ =
      metadata::LocalMetadata::open(files_, {.directory = "metadata"}).value();
  ingest::testing::MemorySink sink_;
  std::string logged_;
  base::Log log_ = [this](base::Severity, std::string_view line) { logged_ += line; };
  std::shared_ptr<auth::AuditLog> audit_ =
      std::make_shared<auth::AuditLog>(sink_, base::real_clock(), "node", log_);
  DefinitionRoutes routes_{{catalog::testing::kTestKinds, *store_, base::real_clock(), {}, log_},
                           config::ServerConfig()};
};

TEST_F(DefinitionRoutesTest, AudiencesAreSeparateAndEditingDoesNotWidenThem) {
  const std::string of_web = R"(audience={"indexes":["web"],"sources":[]})";
  ASSERT_TRUE(routes_.put(request("web", "note", "note: a")));
  ASSERT_TRUE(routes_.put(request("admin", "note", "note: a # edited", of_web)));
  EXPECT_THAT(routes_.get(request("web", "note")).value().body, HasSubstr("edited"));
  EXPECT_THAT(routes_.list(request("admin", "", "", "all=true")).value().body, HasSubstr("edited"));
  EXPECT_THAT(routes_.list(request("db", "", "", "all=true")).value().body,
              HasSubstr(R"("definitions":[])"));
  EXPECT_EQ(routes_.remove(request("db", "note")).error().code, ErrorCode::kNotFound);
  EXPECT_EQ(routes_.get(request("db", "note", "", of_web)).error().code, ErrorCode::kForbidden);
  EXPECT_FALSE(routes_.put(request("web", "note", "note: a", "audience=")));
  EXPECT_FALSE(routes_.put(request("admin", "note", "note: a", "audience=typo")));
  EXPECT_EQ(stored("note"), 1U);
}

TEST_F(DefinitionRoutesTest, ApplyAndPruneStayWithinTheCallersRights) {
  const std::string both = R"({"files":{"n":"note: a","l":"limit: a"}})";
  EXPECT_EQ(routes_.apply(request("reader", "", both)).error().code, ErrorCode::kForbidden);
  EXPECT_FALSE(routes_.put(request("reader", "note", "limit: a")));
  EXPECT_EQ(stored("note") + stored("limit"), 0U);
  ASSERT_TRUE(routes_.apply(request("admin", "", both)));
  ASSERT_TRUE(routes_.apply(request("web", "", R"({"files":{}})", "prune=true")));
  EXPECT_EQ(stored("note"), 1U);
  ASSERT_TRUE(routes_.apply(request("reader", "", R"({"files":{}})", "prune=true")));
  EXPECT_EQ(stored("note"), 0U);
  EXPECT_EQ(stored("limit"), 1U);
  EXPECT_THAT(logged_, HasSubstr(R"("key":"reader","change":"delete","target":"note 'a'")"));
}

TEST_F(DefinitionRoutesTest, APreviewsInternalRecordsAreCommittedWithTheChangeAndStayHidden) {
  EXPECT_THAT(routes_.put(request("admin", "limit", "limit: a", "dry_run=true")).value().body,
              HasSubstr("1 limits"));
  EXPECT_EQ(store_->state()->records.revision(), 0U);
  EXPECT_EQ(logged_, "");
  ASSERT_TRUE(routes_.put(request("admin", "limit", "limit: a")));
  EXPECT_EQ(store_->state()->records.revision("_limits"), 1U);
  EXPECT_EQ(store_->state()->records.revision("limit"), 1U);
  EXPECT_EQ(routes_.list(request("admin", "_limits")).error().code, ErrorCode::kNotFound);
}

}  // namespace
}  // namespace lynxdb::server
