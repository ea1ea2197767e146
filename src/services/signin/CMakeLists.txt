# Who a person is, as an OpenID Connect provider says. Nothing here knows keys, or requests to us.
lynxdb_module(signin
  SOURCES answers.cc claims.cc json.cc provider.cc signature.cc transport.cc
  TESTS   claims_test.cc provider_test.cc signature_test.cc
  DEPS    base config client s3
  LIBS    OpenSSL::Crypto absl::strings)
