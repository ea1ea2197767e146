# HTTP and the other listeners: http/ is the protocol, the rest are routes in front of the services.
lynxdb_module(server
  SOURCES connection_limit.cc http_options.cc listener.cc server.cc starting.cc
          alerts/alert_query_routes.cc alerts/alert_routes.cc alerts/silence_routes.cc
          auth/cross_site.cc auth/explain_rights.cc auth/exposure.cc auth/gate.cc auth/local_caller.cc auth/named_audience.cc
          auth/people.cc auth/role_warnings.cc
          backup/backup_api.cc backup/backup_routes.cc
          cluster/flush_route.cc cluster/share_store_route.cc
          dashboards/dashboard_routes.cc
          definitions/definition_json.cc definitions/definition_routes.cc definitions/version_routes.cc
          deletes/delete_api.cc deletes/delete_json.cc deletes/delete_request.cc deletes/delete_views.cc
          doors/datadog_routes.cc doors/grpc_acceptor.cc doors/hec_routes.cc doors/http_door.cc
          doors/journal_route.cc doors/loki_routes.cc doors/otlp_grpc.cc doors/otlp_grpc_call.cc
          doors/otlp_routes.cc doors/firehose.cc
          es/es_ingest.cc es/es_pipelines.cc es/es_response.cc es/es_search.cc es/filter_path.cc es/probes.cc
          exact/exact_import.cc
          http/body_reader.cc http/body_stream.cc http/chunked_decoder.cc http/client_address.cc http/compression.cc http/connection.cc
          http/errors.cc http/exchange.cc http/front.cc http/http_server.cc http/known_parameters.cc http/message.cc
          http/request_framing.cc http/response_head.cc http/router.cc http/tls_context.cc http/upload_pump.cc
          http/websocket.cc http/websocket_messages.cc
          ingest/ingest_request.cc
          live/event_streams.cc live/tail_request.cc
          loki/parameters.cc loki/streams_json.cc
          loki/field_lists.cc loki/line_patterns.cc loki/loki_query.cc loki/pattern_counts.cc
          loki/range_queries.cc loki/read_routes.cc loki/stream_lists.cc loki/volumes.cc
          loki/tail_messages.cc loki/tail_route.cc
          loki/rule_routes.cc loki/rule_states.cc
          lookups/lookup_routes.cc lookups/query_writer.cc
          metrics/cluster_status.cc metrics/memory_report.cc metrics/store_status.cc
          pipelines/pipeline_routes.cc
          query/batch_request.cc query/batch_route.cc query/cache_routes.cc query/explain_reads.cc query/histogram_query.cc
          query/http_queries.cc query/internal_query.cc query/json_values.cc query/query_request.cc
          receivers/receiver_routes.cc
          routes/auth_routes.cc routes/cluster_admin_routes.cc routes/cluster_routes.cc routes/es_routes.cc
          routes/event_route.cc routes/explain_route.cc routes/field_routes.cc routes/histogram_route.cc
          routes/index_routes.cc routes/ingest_routes.cc routes/job_routes.cc routes/language_route.cc
          routes/list_response.cc routes/mcp_route.cc routes/metrics_route.cc routes/openapi_route.cc
          routes/query_routes.cc routes/readiness.cc routes/search_routes.cc routes/sign_in_routes.cc
          routes/route_queue.cc routes/source_routes.cc routes/status_routes.cc routes/tail_route.cc
          searches/search_json.cc
          shippers/delivery.cc shippers/shippers_route.cc
          ui/page.cc
          usage/usage_route.cc
          views/view_changes.cc views/view_queries.cc views/view_report.cc views/view_review.cc views/view_routes.cc
          views/view_grace.cc views/view_settings.cc
  TESTS   http/http_server_test.cc http/chunked_decoder_test.cc http/client_address_test.cc http/compression_test.cc http/known_parameters_test.cc http/router_test.cc
          connection_limit_test.cc loki/loki_test.cc http/websocket_messages_test.cc loki/tail_messages_test.cc
  DEPS    base retention indexes config io event input ingest protocols metadata backup auth signin spl2 execution expression lookups query output notify mcp dashboards alerts catalog elastic
          deletes pipelines usage metrics messages queries tables tails rollout metering shippers alerting schedules host
          patterns logql_labels logql_syntax logql_stages logql_series scan views materializer
  LIBS    lynxdb_openapi lynxdb_page Boost::headers gRPC::grpc++ OpenSSL::SSL OpenSSL::Crypto ZLIB::ZLIB PkgConfig::DEFLATE PkgConfig::ZSTD simdjson::simdjson protozero)

lynxdb_test(server_api_test
  SOURCES ../ingest/core/testing/memory_sink.cc ../services/queries/testing/memory_events.cc
          testing/memory_store.cc routes/es_routes_test.cc routes/http_guide_test.cc routes/ingest_routes_test.cc
          routes/query_routes_test.cc routes/readiness_test.cc starting_test.cc auth/gate_test.cc auth/people_test.cc auth/restricted_view_test.cc
          routes/auth_routes_test.cc routes/live_routes_test.cc routes/openapi_route_test.cc
          definitions/definition_routes_test.cc views/views_test.cc
          routes/fair_share_routes_test.cc
          routes/page_routes_test.cc routes/search_routes_test.cc ui/page_test.cc
  LIBS    lynxdb_server yaml-cpp)

lynxdb_test(server_doors_test
  SOURCES ../ingest/core/testing/memory_sink.cc ../services/queries/testing/memory_events.cc
          testing/memory_store.cc
          doors/otlp_grpc_test.cc doors/otlp_loki_test.cc
          doors/datadog_routes_test.cc doors/hec_routes_test.cc doors/journal_route_test.cc http/upload_test.cc
          doors/http_door_test.cc
  LIBS    lynxdb_server)

if(LYNXDB_SANITIZE MATCHES thread)
  # What gRPC's own locks order is not seen in a library that is not instrumented.
  set_tests_properties(server_doors_test PROPERTIES ENVIRONMENT
    "TSAN_OPTIONS=ignore_noninstrumented_modules=1:suppressions=${CMAKE_SOURCE_DIR}/scripts/tsan.supp")
endif()
add_subdirectory(sockets)

lynxdb_compile_apart(http/websocket.cc)
lynxdb_compile_apart(doors/grpc_acceptor.cc)  # <linux/tcp.h> conflicts with <netinet/tcp.h>.
lynxdb_compile_apart(http/websocket_messages_test.cc loki/tail_messages_test.cc)
lynxdb_compile_apart(loki/tail_route.cc loki/tail_messages.cc http/websocket_messages.cc)
lynxdb_compile_apart(http/message.cc routes/cluster_admin_routes.cc routes/explain_route.cc
  routes/histogram_route.cc routes/metrics_route.cc routes/source_routes.cc sockets/stream_port.cc)
lynxdb_compile_apart(loki/rule_routes.cc loki/rule_states.cc)
lynxdb_compile_apart(doors/firehose.cc routes/ingest_routes.cc)
lynxdb_compile_apart(loki/parameters.cc loki/streams_json.cc
  loki/field_lists.cc loki/line_patterns.cc loki/loki_query.cc loki/pattern_counts.cc
  loki/range_queries.cc loki/read_routes.cc loki/stream_lists.cc loki/volumes.cc)
lynxdb_compile_apart(views/view_changes.cc views/view_queries.cc views/view_report.cc views/view_review.cc
  views/view_grace.cc views/view_routes.cc views/view_settings.cc deletes/delete_views.cc)
lynxdb_compile_apart(views/views_test.cc)
