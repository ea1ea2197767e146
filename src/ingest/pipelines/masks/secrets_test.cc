// A mask removes the whole secret, whatever its characters and syntax, and leaves the text around
// it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <initializer_list>
#include <random>
#include <string>
#include <vector>

#include "ingest/pipelines/masks/testing.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::pipelines {
namespace {

std::string with_all_replaced(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
    text.replace(at, from.size(), to);
  return text;
}

// In each example, exactly the parts between « and » must be replaced.
void expect_marked_parts_masked(MaskSpec mask, std::initializer_list<std::string> examples) {
  mask.with = "#";
  for (const std::string& example : examples) {
    std::string expected = example;
    for (std::size_t at = 0; (at = expected.find("«")) != std::string::npos;)
      expected.replace(at, expected.find("»") + std::string_view("»").size() - at, "#");
    const std::string text = with_all_replaced(with_all_replaced(example, "«", ""), "»", "");
    EXPECT_EQ(masked_event(mask, text).raw, expected);
  }
}

TEST(MaskSecrets, UrlPasswordsEndAtTheirHost) {
  expect_marked_parts_masked(
      {.preset = "token"},
      {"to mysql://app:«a/b+c?d#e»@db:3306/shop now", "amqp://app:«@a@b»@mq failed",
       "redis://:«123/abc»@cache", "amqp://app:«863'x=y»@mq", "pg://app:«2024/x»@db/shop",
       "pg://app:«two words»@db:5432", "pg://ann@corp:«p@ss.word/1»@db:5432/x",
       "pg://app:«s3cret»@db/x?user=ann@corp", "https://app:«s3cret»@example.com/u/ann@example.com",
       "a://u:«one»@h1,a://u:«two»@[::1]:80",
       R"(log {"u":"redis://:«s3cret»@cache","to":"ann@example.com"})",
       "http://api:8080/users/ann@example.com", "http://[::1]:3000/@vite/client",
       "jdbc:sqlserver://db:1433;user=ann@example.com", "ssh://git@example.com:org/repo@v1",
       "bad http://host:port, mail ann@example.com", "oci://registry:5000/app@sha256:12ab"});
  expect_marked_parts_masked({.preset = "token"},
                             {"redis://:«s3cret»@cache failed for ann@example.com",
                              "pg://app:«p@ss word»@db.example.com/x",
                              "at file://C:/app/node_modules/@babel/core/index.js"});
}

TEST(MaskSecrets, CredentialsEndWhereTheTextGoesOn) {
  expect_marked_parts_masked(
      {.preset = "token"},
      {"Authorization: Bearer «7|a!b:c$d» sent", "curl -H 'Authorization: Bearer «a'b(c»' x",
       "map[Authorization:[Bearer «abc123xyz»]]", "auth=Bearer «abc123xyz»,user=ann",
       "(Bearer «abc123xyz»), retrying", "<auth>Bearer «abc123xyz»</auth>",
       R"(got Authorization: Bearer «abc123xyz»\r\nHost: a)", "Bearer «abc123xyz»认证失败了",
       "Authorization: Token «9944b09199c62bcf»", "authorization: basic «YTpi»",
       R"(WWW-Authenticate: Bearer realm="example", error="invalid_token")",
       "Authorization: Bearer token is missing", "Bearer Authentication. EPS bearer id=5",
       "authorization token expired"});
  expect_marked_parts_masked(
      {.preset = "token"},
      {R"(x "Bearer «abcdefghijklmnopqrs=»" y)", R"(x {\"h\":\"Bearer «abcdefghijklmnopqrs=»\"})",
       R"(WWW-Authenticate: Bearer resource_metadata="https://example.com/a")"});
}

TEST(MaskSecrets, AddressesAreToldFromTheSentenceAroundThem) {
  expect_marked_parts_masked(
      {.preset = "email"},
      {"to «d'arcy.o’hara@example.ie».", "VALUES ('«o'hara@example.ie»', b'«ann@example.com»')",
       "to «r&d!x#y@example.com»", "from=<«list+ann=a.org/x@example.com»>",
       R"(to «"ann lee"@example.com»)", "/users/«ann@example.com»/x?to=«bob@example.com»&n=1",
       "请联系«12345@example.cn»。谢谢", "宛先は«ann@example.co.jp»です.確認",
       "«ann@example.kr»으로", "ส่งถึง«ann@example.com»แล้ว", "邮箱：«用户@例子.中国»，完成",
       "“«иван@пример.рф»”", R"({"@timestamp":1,"domain":"@example.com"})"});
}

TEST(MaskSecrets, FieldsAreFoundInEverySyntax) {
  expect_marked_parts_masked(
      {.fields = {"password"}},
      {"a[b]=1&user[password]=«one»&c=2",
       "GET /?user%5Bpassword%5D=«a%20b%26c»&n=1",
       "x password[0]=«one» _password=«two» -Dpassword=«three» Db__Password=«four»",
       R"(x params["password"] = "«a b»"; "db.password": "«c d»")",
       "Array ( [password] => «a b» [user] => ann )",
       "Array ( [password] => [user] => ann )",
       "Array\n(\n  [password:protected] => «a ) b»\n  [user] => ann\n)",
       "Array ( [password] => «Array ( [0] => one )» [user] => ann )",
       "dump\n  [\"password\"]=>\n  string(3) \"«a b»\"",
       R"(x s:8:"password";s:3:"«a b»";)",
       R"(<w:Password Type="a>b">«one»</w:Password><u>ann</u>)",
       "<password><![CDATA[«a</password>b»]]></password>",
       "<password>«<v>one</v>»</password>",
       R"(<add name="password" value="«a b»"/><entry key="password">«two»</entry>)",
       R"({"env":[{"name":"DB_PASSWORD","value":"«a b»"},{"name":"A","value":"kept"}]})",
       "body\nContent-Disposition: form-data; name=\"password\"\r\n\r\n«a b»\r\n--x",
       "db:\n  password: «correct horse»\n  user: ann",
       "db:\n  password: «|\n    a\n    b»\n  n: 1",
       "ALTER USER ann PASSWORD '«it''s me»' VALID",
       R"x(x setPassword("«a b»") ('password', '«c»'))x",
       R"(run -password «one» --password '«a'\''b c»' --password «a\ b» -v)",
       R"(run --password='«a\'\'';b»' -v)",
       R"(x password='«a\'\'»' n=1)",
       "x password := «one» password=«b'a b'» n=1",
       "Server=db;Password=«a b»;Timeout=5",
       R"(msg="login password=«a,b»" user=ann)",
       R"(x password="«a\\»" user="ann")",
       "x password=«[abc» user=ann",
       "x password: «abc»，登录失败",
       R"(msg="enter password:" user="ann")",
       R"({"m":"[password] => ","n":"kept"})",
       "Array ( [password] => «) a» ) done",
       "run --password '«--a»' --password --verbose",
       "password[812]: changed",
       "<password/> is empty"});
}

TEST(MaskSecrets, HeadersLoseAllTheirParts) {
  expect_marked_parts_masked(
      {.fields = {"cookie", "authorization"}},
      {R"(> Cookie: «a=1; b="x y"; c=two words; d=4»)", "x cookie=«a=1; b=2» status=200",
       R"(curl -H "Cookie: «a=1; b=2»" url; c=3)", "GET /\nCookie: «a=1; b=2»\nHost: a; b=1",
       R"(x Authorization: «Digest username="a b", response="6629"» status=401)",
       "x authorization=«bearer abc» status=401", "x authorization=«denied» user=ann"});
}

TEST(MaskSecrets, TokensAreFoundAfterColoursAndEscapes) {
  for (const std::string token : {"eyJhbGciOiJub25lIn0.eyJuIjoxfQ.c2lnbmVk", "AKIA0123456789ABCDEF",
                                  "ghp_0123456789abcdefghij0123456789abcdef"})
    for (const std::string before :
         {"\x1b[32m", "key\x1b[1;38;5;208m", "key\x1b[m\x1b[K", "\x1b[2J", "\x1b(B",
          R"(\u001b[32m)", R"(key\\u001B[0m)", R"(\x1B[32m)", R"(\033[32m)", R"(\e[32m)",
          "#033[32m", "^[[32m", "%1B%5B32m", R"(a\n)", R"(a\t)", R"(a\x0A)", "a%20", "a%2520",
          "a#012"})
      expect_marked_parts_masked({.preset = "token"}, {"x " + before + "«" + token + "» y"});
}

TEST(MaskSecrets, ColoursHideNothingAndStay) {
  expect_marked_parts_masked(
      {.preset = "token"},
      {"Authorization: \x1b[32m'Basic «YTpi»'\x1b[39m", "Bearer \x1b[1m«abc123xyz»\x1b[0m sent",
       "«AKIA0123\x1b[31m4567\x1b[0m89ABCDEF»",
       R"({"m":"\u001b[32m«AKIA0123456789ABCDEF»\u001b[0m"})"});
  expect_marked_parts_masked({.preset = "email"}, {"to \x1b[4m«ann@example.com»\x1b[0m"});
  expect_marked_parts_masked({.preset = "card"}, {"\x1b[33m«4111 1111\x1b[0m 1111 1111» paid"});
  expect_marked_parts_masked(
      {.fields = {"password"}},
      {"{ password: \x1b[32m«'a b'»\x1b[39m }", "x \x1b[3mpassword\x1b[0m\x1b[2m=\x1b[0m«one» n=1",
       "INFO\x1b[0mpassword=«one» n=1", R"({"m":"{ password: \u001b[32m«'a b'»\u001b[39m }"})"});
  expect_marked_parts_masked({.pattern = R"(\x1b\[\d+m)"}, {"a«\x1b[32m»b"});
}

TEST(MaskSecrets, NonWordsInBracketsStopAtNoLetter) {
  expect_marked_parts_masked({.pattern = R"(pw=(?<secret>[a-z\W]+))"},
                             {"pw=«secrète!»7", "pw=«plain»7", R"({"m":"pw=«été»"})"});
  expect_marked_parts_masked({.pattern = R"([\W_]key=(?<secret>\d+))"}, {"密钥key=«12345» sent"});
  expect_marked_parts_masked({.pattern = R"(name=(?<secret>[^\W\d]+))"}, {"name=«José» left"});
}

TEST(MaskSecrets, FieldsAreFoundInEscapedText) {
  std::string crawled = "GET /?a=1&";
  for (int i = 0; i < 50; ++i) crawled += "amp;";
  expect_marked_parts_masked(
      {.fields = {"password"}},
      {R"(200 "{\x22password\x22:\x22«a \x5C\x22 b»\x22,\x22n\x22:1}")",
       R"(x password: \x22«a b»\x22 n=1)", "body={&quot;password&quot;:&quot;«a b»&quot;}",
       "x password: &#39;«a b»&#x27; n=1", "x &lt;password&gt;«a b»&lt;/password&gt;",
       "Array ( [password] =&gt; «a b» [user] =&gt; ann )", R"(x '{\'password\': \'«a b»\'}')",
       R"({"m":"{\u0026quot;password\u0026quot;:\u0026quot;«a b»\u0026quot;}"})",
       R"(password &#; &#x; &#1114112; &#xD800; &quot \x2 #08 &#)", crawled});
  EXPECT_EQ(masked_event({.fields = {"pin"}}, "{&quot;pin&quot;:12}").raw,
            "{&quot;pin&quot;:&quot;[masked]&quot;}");
}

TEST(MaskSecrets, ANameAndItsValueMayBeSeparateMembers) {
  expect_marked_parts_masked(
      {.fields = {"password"}},
      {R"({"env":[{"value":"«a b»","name":"DB_PASSWORD"},{"value":"kept","name":"A"}]})",
       R"(x [{"name":"A","value":"kept"},{"name":"password"}])",
       R"({"value":"«password=a b»","type":"text","key":"password"})",
       R"({"Name":"/prod/password","Type":"SecureString","Value":"«a b»"})",
       R"({"ParameterKey":"DbPassword","ParameterValue":"«a b»"})",
       R"(<add value="«a b»" key="password"/>)", "env:\n- value: «a b»\n  name: PASSWORD",
       "env:\n- name: A\n  value: kept\n- name: PASSWORD\n  value: «one»",
       "x name=a value=kept name=password value=«one»", R"({"value":"kept","name":"password_age"})",
       R"({"value":"kept","msg":"bad password"})", R"({"a":{"value":30},"name":"password"})"});
}

TEST(MaskSecrets, PairsAreToldFromListsOfNames) {
  expect_marked_parts_masked(
      {.fields = {"password"}},
      {R"({"a":[["password","«one»"],["user","ann"],["db_password","«two»"]]})",
       "x [\n  [\n    \"password\",\n    \"«a b»\"\n  ]\n]", R"({"a":[["password",["«one»"]]]})",
       "x [(b'password', b'«a b»')]", R"({"pair":["password","«hunter2»"]})",
       R"({"required":["password","email"]})", R"(x [["password","Email","Age"]])"});
  expect_marked_parts_masked(
      {.preset = "token"},
      {R"({"h":[["authorization","Basic «YTpi»"],["accept","a/b"]]})",
       R"({"Authorization":"Basic «YTpi»"})", R"({"Authorization":["Token «9944b09199c62bcf»"]})",
       "x [(b'authorization', b'Basic «YTpi»')]",
       R"({"step":"authorization","basic checks":"passed"})"});
}

TEST(MaskSecrets, TheWordsOfANameMayBeJoinedInAnyWay) {
  for (const char* name : {"api_key", "apiKey", "API-KEY"}) {
    expect_marked_parts_masked(
        {.fields = {name}},
        {R"({"apiKey":"«one»","x-api-key":"«two»","API_KEY":"«three»","myApiKey":"«four»"})",
         "GET /?apikey=«one»&n=1", "run --api-key «one»", "x key=1 api=2 rapi_key=3 api_keys=4"});
    EXPECT_THAT(masked_event({.fields = {name}}, R"({"h":{"X-Api-Key":7}})").fields,
                ::testing::HasSubstr("h.X-Api-Key=[masked]"));
  }
}

TEST(MaskSecrets, ANameIgnoresCaseInAllScripts) {
  expect_marked_parts_masked({.fields = {"пароль"}},
                             {R"({"Пароль":"«one»","n":1})", "x ПАРОЛЬ=«one» роль=2"});
  expect_marked_parts_masked({.fields = {"db_clé"}}, {"x DB-CLÉ=«one» clé=2"});
}

TEST(MaskSecrets, DatabasePasswordsAreFound) {
  expect_marked_parts_masked(
      {.fields = {"password"}},
      {R"(ALTER USER a PASSWORD E'«a\' b»' VALID)", "x PASSWORD  U&'«a b»';", "x PASSWORD N'«a b»'",
       "x PASSWORD $$«a ' b»$$;", "x PASSWORD $p$«a$$b»$p$;", "x PASSWORD $1",
       "le password n'est pas"});
  expect_marked_parts_masked(
      {.preset = "token"},
      {"dial root:«a:b@c/d»@tcp(db:3306)/x", "dsn=app:«one»@unix(/run/db.sock)/x",
       "a:«one»@tcp(h:1)/x,b@tcp(h:2)/x,c:«two»@tcp6([::1]:3)/x", "at 10:30 root@tcp(db:3306)/x",
       R"(x {"at":"10:30","dsn":"root:«one»@tcp(db)/x"})", "mysql://root@tcp(db)/x"});
}

TEST(MaskSecrets, AValueWithoutQuotesEndsAtTheNextPair) {
  expect_marked_parts_masked(
      {.fields = {"password"}},
      {"login password=«correct horse battery»", "login password: «a b» user=ann",
       R"(msg="login password=«a b»" user=ann)", "Server=db;Password=«a b»",
       "x password=«null» in request", "x { password: «a b» }",
       R"({"m":"password=«hunter2 was wrong»","again":"was «hunter2»!"})"});
}

TEST(MaskSecrets, SqlStatementsLoseTheirPasswords) {
  for (const MaskSpec& mask : {MaskSpec{.fields = {"password"}}, MaskSpec{.preset = "token"}})
    expect_marked_parts_masked(
        mask,
        {"CREATE USER 'a'@'%' IDENTIFIED BY '«it''s me»';",
         "alter user a identified with caching_sha2_password by '«a b»' replace '«c d»'",
         R"({"q":"GRANT ALL ON x TO a IDENTIFIED BY \"«a b»\""})",
         "CREATE USER a IDENTIFIED VIA ed25519 USING PASSWORD('«a b»')",
         "create user a identified by «tiger1»;", "CREATE USER a IDENTIFIED BY RANDOM PASSWORD",
         "the fault was identified by the scanner"});
  expect_marked_parts_masked(
      {.preset = "token"},
      {"dsn app:«s3cret»@/shop", "x app:«a b»@tcp(db)/x", "GET http://localhost:3000/@/app"});
}

TEST(MaskSecrets, ValuesInListsAndBeforeTheirNamesAreFound) {
  expect_marked_parts_masked(
      {.fields = {"password", "cookie"}},
      {R"({"h":["Host","a","Cookie","«sid»","Accept","b"]})", R"(x ["user","a","password","«x1»"])",
       R"({"pair":["password","«secret»"]})", R"(x ["user","password","email"])",
       R"(x {"value": «{"a": "x"}», "name": "password"})",
       "env:\n- value: «|\n    a\n    b»\n  name: PASSWORD",
       "x value=«" + std::string(1000, 'x') + "» name=password"});
}

TEST(MaskSecrets, APasswordMayLookLikeOtherSyntax) {
  expect_marked_parts_masked(
      {.preset = "token"},
      {"http://admin:«123;x=pw»@host", "https://ann.lee:«8080;x=pw»@example.com/a",
       "pg://app:«5432,x=pw»@db", "http://app:«123?x=pw»@example.com/a", "ftp://a[b:«s3cret»@host",
       "ftp://[a:«s3cret»@host", "ssh://ann@[::1]:22/a@b", "http://api:8080?to=ann@example.com",
       "url=http://api:8080,to=ann@example.com", "jdbc:hive2://db:10000;principal=hive@CORP"});
  expect_marked_parts_masked({.fields = {"password"}},
                             {"x password=«true,a=x» n=1", "x user_password=«null;a=x» n=1",
                              "a=1,password=«null»,b=2", "x hasPassword=«true»,user=ann"});
}

TEST(MaskSecrets, FlagsAndNullsHaveNoCopies) {
  expect_marked_parts_masked(
      {.fields = {"password"}},
      {"has_password=«true» ok=true", "x password=«None,» user=None, n=1",
       R"({"m":"reset_password=«false»&ok=false"})", "password=«hunter2» was=hunter2x"});
  EXPECT_THAT(masked_event({.fields = {"password"}}, "password=null user=null ok=1").fields,
              ::testing::HasSubstr("user=null"));
}

TEST(MaskSecrets, ASecretDoesNotSurviveAsTheNameOfAField) {
  const MaskedEvent masked = masked_event({.preset = "token"}, "got Bearer dG9rZW4x== user=ann");
  EXPECT_THAT(masked.fields, ::testing::Not(::testing::HasSubstr("dG9r")));
  EXPECT_THAT(masked.fields, ::testing::HasSubstr("\nuser=ann"));
}

std::string as_json_string(const std::string& text) {
  std::string json;
  event::append_json_string(text, json);
  return json;
}

struct SecretSyntax {
  const char* preset;  // Empty for the field `password`.
  std::string before;
  std::function<std::string(const std::string&)> write;
  std::string after;
};

std::vector<SecretSyntax> secret_syntaxes() {
  using Text = const std::string&;
  // Without quotes, only a value that does not begin like a quoted one has a clear end.
  const auto word = [](Text secret) { return "w" + with_all_replaced(secret, " ", "_"); };
  const auto unlike_a_pair = [word](Text secret) { return "1" + word(secret); };
  const auto plain = [](Text secret) { return secret; };
  const auto encoded = [](Text secret) { return base::percent_encode(secret); };
  const auto sql = [](Text secret) { return with_all_replaced(secret, "'", "''"); };
  const auto shell = [](Text secret) { return with_all_replaced(secret, "'", R"('\'')"); };
  const auto python = [](Text secret) {
    return with_all_replaced(with_all_replaced(secret, "\\", "\\\\"), "'", "\\'");
  };
  const auto xml = [](Text secret) {
    return with_all_replaced(with_all_replaced(secret, "&", "&amp;"), "<", "&lt;");
  };
  const auto json = [](Text secret) {
    const std::string quoted = as_json_string(secret);
    return quoted.substr(1, quoted.size() - 2);
  };
  const auto nginx = [json](Text secret) {
    return with_all_replaced(with_all_replaced(json(secret), "\\", R"(\x5C)"), "\"", R"(\x22)");
  };
  const auto html = [xml, json](Text secret) {
    return with_all_replaced(xml(json(secret)), "\"", "&#34;");
  };
  return {
      {"token", "start root:", word, "@tcp(db:3306)/shop finish"},
      {"token", "start Bearer \x1b[32m", word, "\x1b[0m finish"},
      {"", "start { password: \x1b[32m'", python, "'\x1b[39m } finish"},
      {"", R"(start "{\x22password\x22:\x22)", nginx, R"(\x22}" finish)"},
      {"", "start {&quot;password&quot;:&quot;", html, "&quot;} finish"},
      {"", R"({"start":[{"value":)", as_json_string, R"(,"name":"DB_PASSWORD"}],"n":"finish"})"},
      {"", R"({"start":[["password",)", as_json_string, R"(]],"n":"finish"})"},
      {"", "start PASSWORD E'", python, "' finish"},
      {"", "start PASSWORD $pw$", plain, "$pw$ finish"},
      {"token", "start pg://app:", word, "@db:5432/shop finish"},
      {"token", "start https://app:", encoded, "@example.com/ finish"},
      {"token", "start Authorization: Bearer ", word, " finish"},
      {"", "start password=", word, " finish=1"},
      {"", "start password=w ", unlike_a_pair, " finish=1"},
      {"", "start IDENTIFIED BY '", sql, "' finish"},
      {"", "start --password ", word, " --finish"},
      {"", "start password=", as_json_string, " finish"},
      {"", R"({"start":1,"password":)", as_json_string, R"(,"n":"finish"})"},
      {"", R"(start {"db.password": )", as_json_string, R"(, "n": "finish"})"},
      {"", "start {'password': '", python, "', 'n': 'finish'}"},
      {"", "start SET password = '", sql, "' finish"},
      {"", "start --password='", shell, "' finish"},
      {"", "start /?user%5Bpassword%5D=", encoded, "&finish=1"},
      {"", "start Array ( [password] => ", plain, " [finish] => 1 )"},
      {"", R"(start <w:Password t="a">)", xml, "</w:Password> finish"},
      {"", "start <password><![CDATA[", plain, "]]></password> finish"},
      {"", "start:\n  password: ", word, "\n  finish: 1"}};
}

// Letters, digits, all ASCII punctuation, spaces and other scripts. It has no lower-case letters,
// so that no piece of it is in the text around it.
std::string random_secret(std::mt19937& random) {
  constexpr std::string_view kSigns = R"x( !"#$%&'()*+,-./:;<=>?@[\]^_`{|}~)x";
  constexpr std::string_view kPlain = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  constexpr std::string_view kWide[] = {"É", "Я", "密", "😀"};
  std::string secret;
  for (std::size_t size = 12 + random() % 20; secret.size() < size;) {
    if (const auto kind = random() % 20; kind == 0)
      secret += kWide[random() % 4];
    else
      secret += kind < 8 ? kSigns[random() % kSigns.size()] : kPlain[random() % kPlain.size()];
  }
  return secret;
}

TEST(MaskSecrets, NoPieceOfARandomSecretSurvives) {
  constexpr std::size_t kPieceBytes = 5;
  std::mt19937 random(66);
  for (const SecretSyntax& syntax : secret_syntaxes()) {
    const MaskSpec mask = *syntax.preset == '\0' ? MaskSpec{.fields = {"password"}}
                                                 : MaskSpec{.preset = syntax.preset};
    for (int round = 0; round < 60; ++round) {
      const std::string secret = random_secret(random);
      const std::string written = syntax.write(secret);
      const std::string plain = syntax.before + written + syntax.after;
      const std::string text = round % 2 == 0 ? plain : R"({"m":)" + as_json_string(plain) + "}";
      const MaskedEvent masked = masked_event(mask, text);
      SCOPED_TRACE(text + "\n" + masked.fields);
      for (const std::string& form : {secret, written})
        for (std::size_t at = 0; at + kPieceBytes <= form.size(); ++at) {
          const std::string piece = form.substr(at, kPieceBytes);
          // An escape such as `\x22` is also part of the syntax.
          if ((syntax.before + syntax.after).find(piece) != std::string::npos) continue;
          ASSERT_EQ(masked.fields.find(piece), std::string::npos) << piece;
        }
      ASSERT_THAT(masked.raw, ::testing::HasSubstr("start"));
      ASSERT_THAT(masked.raw, ::testing::HasSubstr("finish"));
    }
  }
}

}  // namespace
}  // namespace lynxdb::pipelines
