# Rows put into groups and computed per group, within memory or on disk. keys/: what rows are grouped by,
# numbered; aggregates/: what is computed of them, one file each. Neither includes what is above it.
lynxdb_module(groups
  COMPILE hot
  SOURCES aggregation.cc aggregation_gather.cc aggregation_groups.cc aggregation_partitions.cc aggregation_rows.cc
          compile_spec.cc first_groups.cc group_partition.cc group_rows.cc partitioned_rows.cc passing_groups.cc
          shared_groups.cc
          aggregates/aggregate.cc aggregates/chronological.cc aggregates/count.cc aggregates/decimal_set.cc aggregates/distinct.cc
          aggregates/distinct_hashes.cc aggregates/exact_sum.cc aggregates/hyperloglog.cc aggregates/list.cc aggregates/min_max.cc
          aggregates/percentile.cc aggregates/quantile_sketch.cc aggregates/range.cc
          aggregates/packed_values.cc aggregates/stored_states.cc
          aggregates/scalar_store.cc aggregates/split_sums.cc aggregates/sum.cc aggregates/value_counts.cc
          aggregates/values.cc aggregates/variance.cc
          keys/byte_codec.cc keys/decimal_units.cc keys/dense_codes.cc
          keys/group_table.cc keys/group_table_columns.cc keys/group_table_floats.cc keys/group_table_interner.cc
          keys/group_table_order.cc keys/group_table_texts.cc keys/key_encoder.cc keys/key_table.cc keys/pair_table.cc
          keys/value_hash.cc keys/explode_lists.cc keys/overflow_escape.cc keys/word_table.cc
  TESTS   aggregates/aggregate_test.cc aggregates/distinct_test.cc aggregates/exact_sum_test.cc aggregates/sketches_test.cc
          aggregates/split_sums_test.cc
          keys/dense_codes_test.cc keys/group_table_test.cc keys/key_encoder_test.cc keys/key_table_test.cc keys/explode_lists_test.cc
  DEPS    base event spl2 execution expression sort)

lynxdb_compile_apart(aggregates/range.cc)
