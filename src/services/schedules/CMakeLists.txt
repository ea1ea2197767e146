# Runs saved searches on their schedules, and delivers their results.
lynxdb_module(schedules
  SOURCES progress.cc report.cc scheduled_search.cc scheduler.cc scheduler_status.cc search_run.cc
  DEPS    base config io event metadata backup ingest spl2 execution lookups query output auth notify alerts catalog queries
          tables alerting)
lynxdb_proto(schedules schedule_progress.proto)
