# The receivers of alerts: their dispatcher, their state on every node, and their routes.
target_sources(lynxdb_server PRIVATE receiver_report.cc receiver_routes.cc receivers.cc)
target_sources(server_test PRIVATE receiver_report_test.cc)
