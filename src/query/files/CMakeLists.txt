# Files, pipes and standard input as sources of a query, compressed or not: what the command line reads.
lynxdb_module(files
  COMPILE hot
  SOURCES byte_stream.cc chunk_buffer.cc expand_inputs.cc file_source.cc input_file.cc
          line_source.cc mapped_window.cc read_method.cc stream_source.cc
          bzip2_stream.cc decompressor.cc shaped_stream.cc xz_stream.cc event_cuts.cc clock_dates.cc
          field_sample.cc
  TESTS   event_cuts_test.cc file_source_test.cc line_source_test.cc stream_source_test.cc shaped_stream_test.cc
  DEPS    base io event input execution
  LIBS    PkgConfig::ZSTD ZLIB::ZLIB BZip2::BZip2 LibLZMA::LibLZMA)

lynxdb_compile_apart(file_source.cc)
lynxdb_compile_apart(stream_source.cc)
