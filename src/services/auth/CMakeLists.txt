# API keys, what they allow, and the audit log. Nothing here knows how requests come and go.
lynxdb_module(auth
  SOURCES access.cc audience.cc audit_log.cc authority.cc caller.cc key_json.cc keyring.cc ownership.cc
          permission.cc person.cc reads.cc rights.cc role.cc rotation.cc tenant.cc token.cc
  TESTS   ../../ingest/core/testing/memory_sink.cc audit_log_test.cc keyring_test.cc person_test.cc token_test.cc
          access_test.cc ownership_test.cc reads_test.cc rights_test.cc role_test.cc keyring_tokens_test.cc rotation_test.cc
          authority_test.cc
  DEPS    base config s3 event ingest metadata
  LIBS    OpenSSL::Crypto absl::strings)
lynxdb_proto(auth author_person.proto)
lynxdb_proto(auth key_secrets.proto)
