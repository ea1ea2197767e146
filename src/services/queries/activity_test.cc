#include "services/queries/activity.h"

#include <gtest/gtest.h>

#include <memory>
#include <utility>

#include "services/auth/caller.h"

namespace lynxdb::queries {
namespace {

// The job, or the code of the error.
std::string job_text(metadata::ApiKey key, std::string_view job,
                     base::FeatureLevel level = base::kNewestFeatureLevel) {
  auth::Caller::Request request;
  request.key = std::make_shared<const metadata::ApiKey>(std::move(key));
  const auth::Caller caller(std::move(request), nullptr);
  const Result<std::string> shown = job_for(&caller, job, level);
  return shown ? *shown : shown.error().code == ErrorCode::kForbidden ? "forbidden" : "failed";
}

metadata::ApiKey key_of_all() { return {.id = "1", .scope = metadata::KeyScope::kQuery}; }
metadata::ApiKey key_of_web() {
  return {.id = "2", .scope = metadata::KeyScope::kQuery, .indexes = {"web"}};
}

TEST(JobRights, AreCheckedAndRemovedWhereverTheyStand) {
  const char* const job = R"({"type":"job","reads_audit":false,"results":{"reads":1},)"
                          R"("reads":"[{\"indexes\":[\"db\"]}]"})";
  EXPECT_EQ(job_text(key_of_all(), job), R"({"type":"job","results":{"reads":1}})");
  EXPECT_EQ(job_text(key_of_web(), job), "forbidden");
  EXPECT_EQ(job_text(key_of_web(), R"({"reads":"[{\"indexes\":[\"web\"]}]","id":1})"),
            R"({"id":1})");
  EXPECT_EQ(job_text(key_of_all(), R"({"reads_audit":true,"reads":"[]"})"), "forbidden");
  EXPECT_EQ(job_text(key_of_all(), R"({"reads":)"), "failed");
}

TEST(JobRights, MayBeMissingFromRowsOnlyWhileAnOlderNodeCanAnswer) {
  for (const char* job : {R"({"results":{}})", R"({"partial_results":{}})"}) {
    EXPECT_EQ(job_text(key_of_web(), job, base::FeatureLevel::kLevel10), job);
    EXPECT_EQ(job_text(key_of_web(), job), "forbidden");
    EXPECT_EQ(job_text(key_of_all(), job), job);
  }
  EXPECT_EQ(job_text(key_of_web(), R"({"status":"cancelled"})"), R"({"status":"cancelled"})");
}

}  // namespace
}  // namespace lynxdb::queries
