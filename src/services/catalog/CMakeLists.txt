# Stored definitions: their kinds, validation and atomic changes.
lynxdb_module(catalog NO_TSAN
  SOURCES definition.cc document.cc edit.cc rule_authors.cc search_shelf.cc sharing.cc versions.cc
          kinds/dashboard.cc kinds/search.cc search_queries.cc cron.cc search_schedule.cc search_table.cc
          kinds/macros.cc splunk_conf.cc
          kinds.cc kinds/index.cc
          list_items.cc kinds/alerts.cc kinds/alert_rules.cc kinds/loki_groups.cc kinds/rule_renames.cc
          kinds/pipeline.cc kinds/quota.cc kinds/retired_views.cc kinds/role.cc kinds/view.cc
          role_changes.cc kinds/tracing.cc switches.cc
          kinds/allowlist.cc kinds/receiver.cc kinds/receiver_secrets.cc
  TESTS   definition_test.cc edit_test.cc kinds_test.cc kinds/alerts_test.cc kinds/dashboard_test.cc
          kinds/loki_groups_test.cc kinds/role_test.cc kinds/view_test.cc ownership_test.cc role_changes_test.cc
          kinds/receiver_test.cc search_definitions_test.cc cron_test.cc
  DEPS    alerts auth base config dashboards event io metadata query retention spl2
          curl notify pipelines usage views
  LIBS    yaml-cpp absl::strings)
