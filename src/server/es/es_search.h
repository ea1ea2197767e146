// The search side of Elasticsearch's API. Each request runs on the pool of queries, with the key,
// limits and deadline of any other, and all its queries see the same events.
#pragma once

#include "server/query/http_queries.h"

namespace lynxdb::server {

void es_search(HttpQueries& service, const ExchangePtr& exchange);
void es_multi_search(HttpQueries& service, const ExchangePtr& exchange);
void es_count(HttpQueries& service, const ExchangePtr& exchange);
void es_mapping(HttpQueries& service, const ExchangePtr& exchange);
void es_field_caps(HttpQueries& service, const ExchangePtr& exchange);
void es_resolve_index(HttpQueries& service, const ExchangePtr& exchange);
// Any key may ask; one that may not read events gets an empty list.
void es_cat_indices(HttpQueries& service, const ExchangePtr& exchange);

}  // namespace lynxdb::server
