# Delivers alert messages to receivers. Knows nothing of rules, and stores nothing.
lynxdb_module(notify
  SOURCES address_guard.cc body_template.cc receiver_names.cc
          digest.cc dispatcher.cc expiring_alerts.cc firing_sets.cc heartbeat.cc message.cc receiver_queue.cc
          remote_write.cc sender.cc smtp.cc text.cc transport.cc verdict.cc
          encoders/alertmanager.cc encoders/discord.cc encoders/email.cc encoders/encoder.cc encoders/pagerduty.cc
          encoders/slack.cc encoders/teams.cc encoders/telegram.cc encoders/webhook.cc
  TESTS   dispatcher_test.cc encoders/encoders_test.cc expiring_alerts_test.cc mail_test.cc remote_write_test.cc
          address_guard_test.cc body_template_test.cc
          smtp_test.cc verdict_test.cc
  DEPS    auth base config curl client event logql_templates output
  LIBS    absl::strings simdjson::simdjson PkgConfig::SNAPPY protozero)
# Remote write requires a version in User-Agent.
target_compile_definitions(lynxdb_notify PRIVATE LYNXDB_RELEASE="${PROJECT_VERSION}")
