# Runs clients' queries within their limits, and keeps track of queries, jobs and tails.
lynxdb_module(queries
  SOURCES activities.cc activity.cc cut_values.cc job.cc key_slots.cc query_context.cc
          query_definitions.cc query_pool.cc query_result.cc query_service.cc query_text.cc restricted_view.cc
          materialized.cc other_fields.cc role_fields.cc scan_tally.cc unsearched_indexes.cc
  DEPS    base metrics config io event segment metadata ingest spl2 execution lookups query scan views output auth messages catalog)
