#!/usr/bin/env bash
# LangChain4j's pgvector store and hibernate-vector store embeddings and search them, without an index. pg_dump then carries them.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_maven dev.langchain4j:langchain4j-pgvector:1.11.0-beta19 org.hibernate.orm:hibernate-{core,vector}:7.4.17.Final \
    org.postgresql:postgresql:42.7.15
begin_database
quietly "$JDK25/bin/java" -cp "$installed/*" "$sources/LangChainNotes.java" "$sql_host" "$sql_port" "$database"
quietly "$JDK25/bin/java" -cp "$installed/*" "$sources/HibernateSoundings.java" "$jdbc_url"
stored="select md5(string_agg(embedding::text, '' order by embedding)), format_type(atttypid, atttypmod)
    from notes, pg_attribute where attrelid = 'notes'::regclass and attname = 'embedding' group by 2"
saved=$(run_sql -c "$stored")
[ "${saved#*|}" = 'vector(1536)' ] || fail "the embeddings are stored as ${saved#*|}"

quietly pg_dump -Fc -f dump "$url"
quietly pg_restore --clean --exit-on-error -d "$url" dump
expect "$stored" "$saved"
