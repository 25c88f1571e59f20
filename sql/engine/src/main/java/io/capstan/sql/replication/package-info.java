/// Turns a database's history into the stream of logical replication: whole transactions in commit
/// order, in the format `pgoutput`. See `sql/design/replication.md`.
@NullMarked
package io.capstan.sql.replication;

import org.jspecify.annotations.NullMarked;
