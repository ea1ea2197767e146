lynxdb_door(otlp
  SOURCES answers.cc json_logs.cc logs_request.cc protobuf_logs.cc record_writer.cc
  LIBS    OpenSSL::Crypto protozero)
