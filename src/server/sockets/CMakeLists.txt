# Ports for the protocols that are not HTTP: syslog, GELF and Fluent Forward.
set(sources batch_queue.cc bind.cc channel.cc connection.cc datagram_port.cc fluent_protocol.cc
            gelf_protocol.cc port.cc port_report.cc socket_doors.cc stream_port.cc syslog_protocol.cc)
target_sources(lynxdb_server PRIVATE ${sources} event_loop.cc)
target_sources(server_doors_test PRIVATE ports_test.cc socket_doors_test.cc)
lynxdb_compile_apart(event_loop.cc)
