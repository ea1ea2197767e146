lynxdb_module(metadata NO_TSAN
  SOURCES api_key.cc apply.cc apply_copies.cc apply_keys.cc apply_nodes.cc apply_searches.cc command_codec.cc copies.cc local_files.cc local_metadata.cc mirrored_metadata.cc segment_codec.cc
          records.cc replication_policy.cc saved_search.cc segment_rules.cc segments.cc state.cc state_delta.cc summaries.cc transitions.cc
          arrival.cc expiry_plan.cc index_drops.cc safety_records.cc snapshot_pins.cc
          deletes.cc
          key_mode.cc id_runs.cc live_objects.cc lookup_tables.cc migration.cc views.cc
  TESTS   api_key_test.cc cluster_state_test.cc feature_level_test.cc local_metadata_test.cc mirrored_metadata_test.cc persistent_map_test.cc records_test.cc replication_policy_test.cc saved_search_test.cc segments_test.cc state_machine_test.cc
          arrival_test.cc deletes_test.cc invariant_check_test.cc key_mode_test.cc migration_test.cc safety_records_test.cc
  DEPS    base retention io
  LIBS    protozero)
lynxdb_proto(metadata key_person.proto)
lynxdb_proto(metadata search_attributes.proto)

lynxdb_compile_apart(state.cc)
lynxdb_compile_apart(local_metadata_test.cc)
