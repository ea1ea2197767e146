# Settings: where they come from, what they must look like, and what they mean, typed.
lynxdb_module(config
  SOURCES group_rule.cc key_table.cc memory_shares.cc receiver_settings.cc receiver_values.cc server_config.cc server_config_checks.cc setting_keys.cc settings.cc sign_in_checks.cc values.cc yaml_settings.cc
  TESTS   configuration_guide_test.cc memory_shares_test.cc receiver_settings_test.cc server_config_test.cc settings_test.cc sign_in_checks_test.cc values_test.cc
  DEPS    base retention
  LIBS    yaml-cpp)
