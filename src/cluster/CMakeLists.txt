# What protoc makes of the protocol: not ours, so without our warnings.
set(generated ${CMAKE_CURRENT_BINARY_DIR}/protocol)
file(MAKE_DIRECTORY ${generated})
foreach(protocol rpc/cluster etcd/etcd)
  get_filename_component(folder ${CMAKE_CURRENT_SOURCE_DIR}/${protocol} DIRECTORY)
  get_filename_component(name ${protocol} NAME)
  add_custom_command(
    OUTPUT ${generated}/${name}.pb.cc ${generated}/${name}.pb.h ${generated}/${name}.grpc.pb.cc ${generated}/${name}.grpc.pb.h
    COMMAND protobuf::protoc --proto_path=${folder} --cpp_out=${generated}
            --grpc_out=${generated} --plugin=protoc-gen-grpc=$<TARGET_FILE:gRPC::grpc_cpp_plugin> ${folder}/${name}.proto
    DEPENDS ${folder}/${name}.proto)
endforeach()
add_library(lynxdb_cluster_protocol STATIC ${generated}/cluster.pb.cc ${generated}/cluster.grpc.pb.cc
  ${generated}/etcd.pb.cc ${generated}/etcd.grpc.pb.cc)
set_source_files_properties(${generated}/cluster.grpc.pb.cc ${generated}/etcd.pb.cc ${generated}/etcd.grpc.pb.cc
  PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-Oz>)
target_include_directories(lynxdb_cluster_protocol SYSTEM PUBLIC ${generated})
target_link_libraries(lynxdb_cluster_protocol PUBLIC gRPC::grpc++ protobuf::libprotobuf)
target_compile_options(lynxdb_cluster_protocol PRIVATE -w)

lynxdb_module(cluster
  SOURCES raft_disk/raft_disk.cc raft_disk/snapshot_file.cc consensus/raft_disk_queue.cc consensus/raft_group.cc
          etcd/etcd_client.cc etcd/etcd_election.cc etcd/etcd_endpoints.cc etcd/etcd_log.cc etcd/etcd_metadata.cc
          etcd/etcd_metadata_calls.cc etcd/etcd_metadata_tending.cc etcd/etcd_replica.cc etcd/etcd_offline.cc
          liveness/failure_detector.cc liveness/node_session.cc liveness/node_watch.cc liveness/port_probe.cc
          liveness/link_table.cc liveness/link_watch.cc rpc/probe_calls.cc
          membership/engine_base.cc membership/forming.cc membership/identity.cc membership/member_addresses.cc membership/voters.cc
          membership/forced_group.cc membership/member_files.cc membership/quorum.cc membership/joiner.cc
          membership/raft_metadata.cc membership/raft_metadata_addresses.cc membership/raft_metadata_calls.cc membership/raft_metadata_tending.cc
          placement/balancing.cc placement/placement.cc placement/placement_loop.cc placement/planner.cc
          replica/answer_queue.cc replica/replica_host.cc route/cluster_reader.cc route/forwarder.cc route/leader_service.cc route/local_appends.cc route/write_router.cc
          rpc/cluster_server.cc rpc/cluster_tls.cc rpc/rpc_log.cc rpc/tls_probe.cc rpc/convert.cc rpc/convert_data.cc rpc/data_calls.cc rpc/peer_links.cc
          rpc/replica_codec.cc resolve.cc
          rpc/grpc/grpc_calls.cc rpc/grpc/grpc_listener.cc rpc/grpc/grpc_network.cc rpc/grpc/grpc_stream.cc
          replica/exchanges.cc
          rpc/grpc/server_credentials.cc rpc/node_certificate.cc
  TESTS   etcd/etcd_metadata_test.cc liveness/failure_detector_test.cc liveness/liveness_test.cc liveness/port_probe_test.cc raft_disk/raft_disk_test.cc membership/forming_test.cc membership/raft_metadata_test.cc
          membership/voters_test.cc placement/placement_loop_test.cc placement/placement_test.cc placement/zones_test.cc replica/answer_queue_test.cc replica/replica_host_test.cc route/cluster_reader_test.cc route/forwarder_test.cc route/held_tails_test.cc route/local_appends_test.cc route/write_router_test.cc rpc/replica_codec_test.cc
          membership/forced_group_test.cc membership/healing_test.cc membership/member_files_test.cc membership/quorum_test.cc route/leader_service_test.cc
          replica/exchanges_test.cc consensus/raft_disk_queue_test.cc consensus/raft_group_test.cc consensus/slow_link_test.cc rpc/cluster_server_test.cc
          rpc/automatic_port_test.cc rpc/probe_calls_test.cc liveness/link_table_test.cc etcd/etcd_client_test.cc
  DEPS    base curl io event metadata raft replication storage
  LIBS    lynxdb_cluster_protocol OpenSSL::SSL OpenSSL::Crypto)

if(LYNXDB_SANITIZE MATCHES thread)
  # What gRPC's own locks order is not seen in a library that is not instrumented.
  set_tests_properties(cluster_test PROPERTIES ENVIRONMENT
    "TSAN_OPTIONS=ignore_noninstrumented_modules=1:suppressions=${CMAKE_SOURCE_DIR}/scripts/tsan.supp")
endif()

lynxdb_compile_apart(etcd/etcd_client.cc etcd/etcd_client_test.cc rpc/cluster_tls.cc)
