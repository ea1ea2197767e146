# S3 stands apart from io, so that only what talks to S3 links OpenSSL.
lynxdb_module(s3
  SOURCES address.cc aws_domain.cc backoff.cc bucket_reader.cc bulk_delete.cc checksum.cc client.cc credential_chain.cc
          credential_json.cc curl_client.cc digest.cc environment.cc file_credentials.cc hedging.cc iso_time.cc listing.cc
          metadata_credentials.cc multipart_upload.cc profile_file.cc request_window.cc s3_object_store.cc
          service_errors.cc sigv4.cc sts.cc uri.cc xml.cc
  TESTS   bucket_reader_test.cc credential_chain_test.cc hedging_test.cc request_window_test.cc
          s3_object_store_test.cc sigv4_test.cc uri_test.cc xml_test.cc testing/test_server.cc
  DEPS    base io curl
  LIBS    OpenSSL::Crypto absl::strings absl::time pugixml::pugixml)

# The same where OpenSSL allows no MD5.
add_test(NAME s3_fips COMMAND s3_test)
set_tests_properties(s3_fips PROPERTIES TIMEOUT 300 LABELS unit
  ENVIRONMENT "OPENSSL_CONF=${CMAKE_CURRENT_SOURCE_DIR}/testing/fips.cnf")

lynxdb_compile_apart(backoff.cc bulk_delete.cc sigv4.cc)
