/// The server's side of PostgreSQL's frontend/backend protocol, version 3.0.
///
/// Start with [io.capstan.postgres.PostgresSession].
///
/// Invariants
/// 1. Every Query and every Sync outside `COPY` gets exactly one ReadyForQuery.
/// 2. After an error in an extended query, messages are skipped up to the next Sync.
/// 3. A message with an invalid body is an error. One with an invalid type or length ends the
///    connection, because the start of the next message is then unknown.
/// 4. Rows are produced no faster than the client reads them.
/// 5. Messages are handled in their order, and get the same answers on the event loop as in the
///    pool.
@NullMarked
package io.capstan.postgres;

import org.jspecify.annotations.NullMarked;
