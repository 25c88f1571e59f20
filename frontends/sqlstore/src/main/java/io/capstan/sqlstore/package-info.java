/// Implements the SQL engine's port, `io.capstan.sql.store`, with the Java client. A keyspace is a
/// table of the cluster. Start with [io.capstan.sqlstore.ClusterStore].
@NullMarked
package io.capstan.sqlstore;

import org.jspecify.annotations.NullMarked;
