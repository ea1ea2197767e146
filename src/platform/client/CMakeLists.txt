# Talking to a LynxDB server over HTTP: requests, streams of rows, errors, retries.
lynxdb_module(client
  SOURCES address.cc certificate.cc event_source.cc gzip.cc http_client.cc retry.cc row_stream.cc server_error.cc
  TESTS   address_test.cc retry_test.cc row_stream_test.cc server_error_test.cc
  DEPS    base config curl
  LIBS    OpenSSL::Crypto PkgConfig::DEFLATE)

lynxdb_compile_apart(server_error_test.cc)
