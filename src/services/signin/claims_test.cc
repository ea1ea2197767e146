// An ID token must be of this provider, client, attempt and time; names and groups are found
// wherever providers put them.
#include "services/signin/claims.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "services/signin/testing.h"

namespace lynxdb::signin {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Of a good token with these members changed; "" leaves one out.
std::string fault_with(std::map<std::string, std::string> members) {
  members.insert({{"iss", R"("https://id")"},
                  {"aud", R"("logs")"},
                  {"nonce", R"("n")"},
                  {"sub", R"("7")"},
                  {"iat", "10000"},
                  {"exp", "10300.5"}});
  std::string json = R"({"other":null)";
  for (const auto& [name, value] : members)
    if (!value.empty()) json += ",\"" + name + "\":" + value;
  const std::vector<std::string> trusted = {"ours"};
  return testing::why_not(check_id_claims(json + "}", {"https://id", "logs", "n", 10000, trusted}));
}

TEST(IdToken, MayHaveSeveralAudiencesAndAClockThatIsALittleOff) {
  EXPECT_EQ(fault_with({}), "");
  EXPECT_EQ(fault_with({{"aud", R"(["ours","logs"])"}}), "");
  EXPECT_EQ(fault_with({{"aud", R"(["api","logs"])"}, {"azp", R"("logs")"}}), "");
  EXPECT_EQ(fault_with({{"iat", "10100"}, {"nbf", "10100"}}), "");
  EXPECT_EQ(fault_with({{"iat", "9600"}, {"exp", "9900"}}), "");
}

TEST(IdToken, IsRefusedForEachWrongClaim) {
  const std::array<const char*, 3> faults[] = {
      {"iss", R"("https://id/")", "another issuer"},
      {"iss", "", "another issuer"},
      {"aud", R"("logs2")", "another client"},
      {"aud", R"(["api"])", "another client"},
      {"aud", R"(["ours"])", "another client"},
      {"aud", R"(["api","logs"])", "audience 'api' and no azp"},
      {"aud", "", "another client"},
      {"azp", R"("api")", "another client"},
      {"exp", "9880", "expired"},
      {"exp", "", "lacks"},
      {"exp", R"("99999")", "lacks"},
      {"iat", "", "lacks"},
      {"iat", "10121", "not valid yet"},
      {"iat", "-1e300", "too old"},
      {"nbf", "10121", "not valid yet"},
      {"nonce", R"("m")", "another sign-in"},
      {"nonce", "", "another sign-in"},
      {"sub", R"("")", "nobody"},
      {"sub", "", "nobody"},
      {"sub", "}", "not a JSON"},
  };
  for (const auto& [name, value, fault] : faults)
    EXPECT_THAT(fault_with({{name, value}}), HasSubstr(fault)) << name << " " << value;
}

TEST(Claims, AreFoundByNameOrPathInEachForm) {
  const auto groups = [](std::string_view claim) {
    return read_claims(R"({"list":["a",7,"b"],"one":"a, b","https://x.io/g":["c"],)"
                       R"("realm":{"roles":["d"]},"object":{"e":{},"f":false,"g":null,"h":true}})",
                       "email", claim)
        .value()
        .groups;
  };
  EXPECT_THAT(*groups("list"), ElementsAre("a", "b"));
  EXPECT_THAT(*groups("one"), ElementsAre("a, b"));
  EXPECT_THAT(*groups("https://x.io/g"), ElementsAre("c"));
  EXPECT_THAT(*groups("realm.roles"), ElementsAre("d"));
  EXPECT_THAT(*groups("object"), ElementsAre("e", "h"));
  for (const char* claim : {"none", "realm.none", "list.a", "realm.", "."})
    EXPECT_FALSE(groups(claim)) << claim;
}

}  // namespace
}  // namespace lynxdb::signin
