/// The SQL port: runs the sessions of `io.capstan.postgres` on a listener, and gives them their way
/// to the cluster's data. Start with [io.capstan.server.postgres.PostgresProtocol].
@NullMarked
package io.capstan.server.postgres;

import org.jspecify.annotations.NullMarked;
