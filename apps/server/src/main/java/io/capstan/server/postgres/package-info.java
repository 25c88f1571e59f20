/// The SQL port: sockets, threads and limits for the sessions of `io.capstan.gateway.postgres`, and
/// their way to the cluster's data. Start with [io.capstan.server.postgres.PostgresPort].
@NullMarked
package io.capstan.server.postgres;

import org.jspecify.annotations.NullMarked;
