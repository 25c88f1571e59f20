/// What a network protocol needs of the SQL engine, and what the engine needs of a connection.
///
/// A protocol opens a [io.capstan.sql.api.SqlSession] and takes each statement through the steps
/// parse, prepare, bind and execute. One thread uses a session at a time, but not always the same.
/// Failures are thrown as `SqlException`.
///
/// Calls may wait, so they are not for the node's event loop. The exceptions are those that only
/// read the session's state, closing a portal that has not begun or has ended, and the steps of
/// short statements: see [io.capstan.sql.api.Offer].
@NullMarked
package io.capstan.sql.api;

import org.jspecify.annotations.NullMarked;
