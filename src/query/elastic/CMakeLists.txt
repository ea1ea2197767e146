# The search side of Elasticsearch's API, without HTTP: requests become queries, rows become answers.
# query/: which events; aggregations/: buckets and metrics; answers/: hits.
lynxdb_module(elastic NO_TSAN
  SOURCES index_list.cc json.cc mapping.cc search.cc
          aggregations/aggregation.cc aggregations/bucket_json.cc aggregations/bucket_lists.cc
          aggregations/buckets.cc aggregations/histograms.cc aggregations/metric.cc
          answers/document.cc answers/hit.cc answers/hit_list.cc answers/log_rows.cc
          query/clauses.cc query/condition.cc query/dates.cc query/fields.cc query/inexact_patterns.cc
          query/lucene_regex.cc query/query_dsl.cc query/query_string.cc query/sort_keys.cc
          query/object_members.cc query/text_patterns.cc
  TESTS   search_test.cc query/dates_test.cc
  DEPS    base event spl2 expression)
