# Splunk's HTTP Event Collector.
lynxdb_door(
  SOURCES answer.cc channel.cc events.cc
  TESTS   channel_test.cc events_test.cc)
