# Ingest pipelines: steps that parse, enrich, mask, drop and route a batch. Needs no server.
lynxdb_module(pipelines NO_TSAN
  SOURCES columns.cc condition.cc parse_step.cc preview.cc program.cc run_step.cc steps.cc
          masks/bare_value.cc masks/characters.cc masks/copy_finder.cc masks/credentials_finder.cc
          masks/dsn_password_finder.cc masks/email_finder.cc masks/escapes.cc masks/event_mask.cc
          masks/field_finder.cc masks/field_name.cc masks/finders.cc masks/mask_step.cc masks/match_scan.cc
          masks/named_value.cc masks/needle_set.cc masks/presets.cc masks/text_mask.cc
          masks/url_password_finder.cc masks/value_ends.cc masks/xml_value.cc
  TESTS   program_test.cc route_step_test.cc steps_test.cc
          masks/limits_test.cc masks/needle_set_test.cc masks/secrets_test.cc
  DEPS    base event ingest spl2 execution expression groups lookups query)
