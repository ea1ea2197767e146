// Tables are written whole or not at all, and each audience reads its own and the shared ones.
#include "services/tables/lookup_store.h"

#include "platform/io/local_object_store.h"
#include "services/queries/testing/service_fixture.h"
#include "services/tables/query_writer.h"

namespace lynxdb::tables {
namespace {

using ::testing::HasSubstr;

class LookupStoreTest : public queries::testing::ServiceTest {
 protected:
  LookupStoreTest() { add_events("{\"n\":1}\n{\"n\":2}", {.index = "web"}); }

  std::string ask(const std::string& text,
                  const std::shared_ptr<const auth::Caller>& caller = nullptr,
                  const std::string& batch_id = "") {
    return run(service_, activities_, text, caller,
               make_writer(store_, ingester_, {caller}, batch_id));
  }
  std::string total(const std::shared_ptr<const auth::Caller>& caller = nullptr) {
    return ask("| inputlookup t | stats sum(n) AS n", caller);
  }
  metadata::LookupTable stored() {
    return LookupStore::visible(store_.current(), "t", auth::Visibility::unrestricted()).value();
  }

  const std::string write_ = "FROM web | table n | outputlookup t";
  std::unique_ptr<io::LocalObjectStore> objects_ =
      io::LocalObjectStore::open(disk_, "/objects", clock_).value();
  LookupStore store_{{*metadata_, objects_.get(), clock_, {}, log_}, config_};
  queries::QueryService service_{{.reader = events_,
                                  .activities = activities_,
                                  .clock = clock_,
                                  .log = log_,
                                  .open_tables = std::bind_front(&LookupStore::tables, &store_)},
                                 {},
                                 std::size_t{1} << 30U};
};

TEST_F(LookupStoreTest, QueriesReplaceAndAppend) {
  ask(write_);
  clock_.advance(std::chrono::hours(1));
  ask(write_ + " append=true");
  EXPECT_EQ(total(), "{\"n\":6}\n");
  EXPECT_EQ(stored().updated_ns, clock_.wall_ns());
  ask(write_);
  EXPECT_EQ(total(), "{\"n\":3}\n");
  ASSERT_TRUE(store_.remove(stored(), {}));
  EXPECT_THAT(total(), HasSubstr("error: "));
}

TEST_F(LookupStoreTest, ARestrictedKeyReadsATableOnlyIfItIsSharedAndCannotChangeIt) {
  const auto team = caller_with({.name = "team", .indexes = {"web"}});
  ask(write_);
  EXPECT_THAT(total(team), HasSubstr("error: "));
  metadata::LookupTable table = stored();
  table.is_shared = true;
  const std::string object = objects_->get(table.object_key, {0, table.size_bytes}).value();
  ASSERT_TRUE(store_.publish(table, object, std::nullopt, {}).value());
  EXPECT_EQ(total(team), "{\"n\":3}\n");

  ask(write_ + " append=true", team);
  EXPECT_EQ(total(team), "{\"n\":6}\n");
  EXPECT_EQ(total(), "{\"n\":3}\n");
  EXPECT_THAT(ask(write_), HasSubstr("a query cannot write to it"));
}

TEST_F(LookupStoreTest, AWriterThatWasOvertakenLosesNothingOfTheOthers) {
  ask(write_);
  metadata::LookupTable stale = stored();
  ask(write_ + " append=true");
  EXPECT_FALSE(store_.publish(stale, "not a table", stale.revision, {}).value());
  EXPECT_EQ(total(), "{\"n\":6}\n");
}

TEST_F(LookupStoreTest, AFailedOrOversizedWriteKeepsTheOldVersion) {
  ask(write_);
  disk_.fail_append(0, 0);
  EXPECT_THAT(ask(write_ + " append=true"), HasSubstr("error: "));
  config_.lookups.total_bytes_max = stored().size_bytes + 1;
  store_.reload(config_);
  EXPECT_THAT(ask("FROM web | table n | outputlookup u"), HasSubstr("lookups.max_total_size"));
  EXPECT_EQ(total(), "{\"n\":3}\n");
}

TEST_F(LookupStoreTest, CollectStoresARetryOnceAndNeedsThePermissionToIngest) {
  const std::string collect = "FROM web | table n | collect index=copy";
  EXPECT_THAT(ask(collect, caller_with({.scope = metadata::KeyScope::kQuery})),
              HasSubstr("this key may not do"));
  EXPECT_THAT(ask("FROM web | collect index=_audit"), HasSubstr("cannot write to the index"));
  ask(collect, nullptr, "once");
  ask(collect, nullptr, "once");
  EXPECT_EQ(ask("FROM copy | stats sum(n) AS n"), "{\"n\":3}\n");
}

}  // namespace
}  // namespace lynxdb::tables
