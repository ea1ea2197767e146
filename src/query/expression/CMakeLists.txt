# Expressions, compiled from their syntax to nodes/ and functions/ that work column by column.
# patterns/: regular expressions and LIKE; buckets/: of time and of numbers.
lynxdb_module(expression NO_TSAN
  COMPILE hot
  SOURCES compile.cc
          buckets/number_bucket.cc buckets/time_bucket.cc
          functions/call.cc functions/conditional.cc functions/conversion.cc functions/function.cc
          functions/json.cc functions/json_text.cc functions/math.cc functions/multivalue.cc
          functions/network.cc functions/regex.cc functions/split.cc functions/templates.cc functions/text.cc functions/time.cc
          functions/unicode_case.cc
          nodes/arithmetic.cc nodes/columns.cc nodes/compare.cc nodes/expression.cc nodes/field.cc
          nodes/json_path.cc nodes/logic.cc nodes/membership.cc nodes/text_match.cc nodes/time_value.cc
          nodes/values.cc
          patterns/like_pattern.cc patterns/regex.cc patterns/regex_direct.cc patterns/regex_literal.cc
          patterns/match_automata.cc patterns/regex_landmark.cc patterns/regex_program.cc
          patterns/regex_stencil.cc patterns/regex_tree.cc patterns/regex_words.cc
          nodes/level.cc nodes/computed_fields.cc functions/formatting.cc
          functions/hashes.cc functions/json_splunk.cc functions/list_building.cc functions/numeric.cc
          functions/xml_path.cc
  TESTS   expression_differential_test.cc expression_test.cc
          buckets/number_bucket_test.cc buckets/time_bucket_test.cc functions/functions_guide_test.cc functions/functions_test.cc
          functions/json_test.cc functions/text_test.cc
          nodes/field_test.cc patterns/like_pattern_test.cc patterns/regex_direct_test.cc patterns/regex_test.cc
          nodes/level_test.cc nodes/computed_fields_test.cc level_9_rules_test.cc
  DEPS    base event patterns spl2 execution regex
  LIBS    PkgConfig::UTF8PROC OpenSSL::Crypto pugixml::pugixml absl::strings)
target_compile_definitions(expression_test PRIVATE
  LYNXDB_FUNCTIONS_GUIDE="${LYNXDB_CHECKOUT}/docs/guide/functions.md")

lynxdb_compile_apart(compile.cc functions/math.cc nodes/arithmetic.cc patterns/regex.cc
                     patterns/regex_words.cc)
lynxdb_compile_apart(patterns/like_pattern.cc)
lynxdb_compile_apart(patterns/regex_literal.cc)
lynxdb_compile_apart(expression_test.cc)
lynxdb_compile_apart(nodes/field_test.cc)
