# Ingest pipelines: steps that parse, enrich, mask, drop and route a batch. Needs no server.
lynxdb_module(pipelines NO_TSAN
  SOURCES columns.cc condition.cc parse_step.cc preview.cc program.cc run_step.cc steps.cc
          masks/escapes.cc masks/event_mask.cc masks/field_finder.cc masks/finders.cc masks/mask_step.cc
          masks/presets.cc masks/text_mask.cc
  TESTS   program_test.cc steps_test.cc
  DEPS    base event ingest spl2 execution expression groups lookups query)
