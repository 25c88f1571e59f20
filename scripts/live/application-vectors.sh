#!/usr/bin/env bash
# Spring AI, LangChain4j and hibernate-vector create vector indexes on empty tables, store embeddings and search them. pg_dump then
# carries the embeddings and the indexes.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_maven org.springframework.ai:spring-ai-pgvector-store:2.1.1 org.postgresql:postgresql:42.7.15
spring=$installed
from_maven dev.langchain4j:langchain4j-pgvector:1.22.0-beta32 org.hibernate.orm:hibernate-{core,vector}:7.4.18.Final \
    org.postgresql:postgresql:42.7.15
begin_database
quietly "$JDK25/bin/java" -cp "$spring/*" "$sources/SpringBuoys.java" "$jdbc_url"
quietly "$JDK25/bin/java" -cp "$installed/*" "$sources/LangChainNotes.java" "$sql_host" "$sql_port" "$database"
quietly "$JDK25/bin/java" -cp "$installed/*" "$sources/HibernateSoundings.java" "$jdbc_url"
stored="select md5(string_agg(embedding::text, '' order by embedding)), format_type(atttypid, atttypmod)
    from notes, pg_attribute where attrelid = 'notes'::regclass and attname = 'embedding' group by 2"
saved=$(run_sql -c "$stored")
[ "${saved#*|}" = 'vector(1536)' ] || fail "the embeddings are stored as ${saved#*|}"
indexes="select string_agg(amname, ' ' order by amname) from pg_class join pg_am on pg_am.oid = relam where amname in ('hnsw', 'ivfflat')"
expect "$indexes" 'hnsw hnsw hnsw hnsw hnsw hnsw ivfflat'
definitions="select indexdef from pg_indexes where schemaname = 'public' order by indexname"
defined=$(run_sql -c "$definitions")

quietly pg_dump -Fc -f dump "$url"
quietly pg_restore --clean --exit-on-error -d "$url" dump
expect "$stored" "$saved"
expect "$definitions" "$defined"
