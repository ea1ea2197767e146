#include "platform/s3/credential_json.h"

#include <string>

#include "platform/base/json.h"
#include "platform/s3/iso_time.h"

namespace lynxdb::s3 {

Result<Credentials> parse_credential_json(std::string_view json) {
  const Error bad{ErrorCode::kParse, "the response holds no credentials"};
  const base::Json object(json);
  const std::string code = object["Code"].text();
  Credentials credentials;
  credentials.access_key_id = object["AccessKeyId"].text();
  credentials.secret_access_key = object["SecretAccessKey"].text();
  credentials.session_token = object["Token"].text();
  credentials.expires_ns = parse_iso_time(object["Expiration"].text());
  const bool complete = !credentials.access_key_id.empty() &&
                        !credentials.secret_access_key.empty() && credentials.expires_ns;
  if (!complete || (!code.empty() && code != "Success")) return bad;
  return credentials;
}

}  // namespace lynxdb::s3
