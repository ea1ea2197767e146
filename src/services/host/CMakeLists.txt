# Constructs, starts and stops all services of a node.
lynxdb_module(host
  SOURCES backup_source.cc limits.cc quotations.cc services.cc
  DEPS    base retention config io event metadata backup ingest auth messages deletes catalog indexes queries tables tails
          materializer rollout metering shippers alerting schedules)

# One program for the services that share a fixture, since each would link most of the product.
lynxdb_test(services_test
  SOURCES ../../ingest/core/testing/memory_sink.cc ../queries/testing/memory_events.cc services_test.cc
          ../alerting/evaluator_test.cc ../alerting/receiver_report_test.cc
          ../metering/capacity_test.cc ../metering/rate_history_test.cc ../metering/usage_service_test.cc
          ../queries/activities_test.cc ../queries/query_pool_test.cc ../queries/query_service_test.cc
          ../queries/activity_test.cc ../queries/query_result_test.cc ../queries/scan_tally_test.cc
          ../queries/restricted_view_test.cc ../queries/role_fields_test.cc ../queries/unsearched_indexes_test.cc
          ../rollout/pipeline_service_test.cc
          ../schedules/scheduler_test.cc
          ../shippers/cluster_reports_test.cc ../shippers/registry_test.cc
          ../tables/lookup_store_test.cc ../tables/steering_test.cc ../tails/tail_session_test.cc
  LIBS    lynxdb_host)
