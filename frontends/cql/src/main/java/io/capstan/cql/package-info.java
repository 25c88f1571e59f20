/// Cassandra's query language and native protocol on Capstan's tables.
@NullMarked
package io.capstan.cql;

import org.jspecify.annotations.NullMarked;
