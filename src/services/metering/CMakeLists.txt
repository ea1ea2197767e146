# Usage counts, quotas and rates over all nodes.
lynxdb_module(metering
  SOURCES capacity.cc rate_history.cc usage_messages.cc usage_reader.cc usage_service.cc
  DEPS    base metrics io event metadata execution query ingest usage auth messages catalog queries)
lynxdb_proto(metering node_load.proto)
