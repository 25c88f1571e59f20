/// What a network protocol needs of the SQL engine, and what the engine needs of a connection.
///
/// A protocol opens a [io.capstan.sql.api.SqlSession] and takes each statement through the steps
/// parse, prepare, bind and execute. One thread uses a session at a time, and every call may wait.
/// Failures are thrown as `SqlException`.
@NullMarked
package io.capstan.sql.api;

import org.jspecify.annotations.NullMarked;
