/// Transactions of the store, together with the catalog that they see and change, their locks and
/// their sequences. Start with [io.capstan.sql.table.transaction.SqlTransaction].
///
/// Invariants
/// 1. A statement reads with the catalog of its snapshot: its first read expects the catalog's
///    version. A write may leave that to 2. Statements on regional tables and on tables without
///    isolation rely on a [lease][io.capstan.sql.table.transaction.CatalogLeases] instead.
/// 2. A transaction commits only if no table whose rows it wrote or locked has changed: its commit
///    expects each table's version row. Changes of other tables do not affect it.
/// 3. Schema changes commit one at a time, each under the lock on the catalog's version. Before
///    that, those that do not conflict [run side by
///    side][io.capstan.sql.table.transaction.CatalogLock].
/// 4. Before a schema change uses the rows of a table that it changes, it locks the table and
///    commits a fence into its version row; so does a LOCK TABLE that excludes writers. By 2 no
///    writer commits from then on. The holder commits only if its fence is still there, unless a
///    rollback to a savepoint has undone all that relied on it.
/// 5. Rows that are written outside their transaction have a storage id that no committed catalog
///    names, and that is recorded as garbage until one does.
///
/// Locks only make transactions wait for each other. The commit verifies 2 to 5, so they also hold
/// when a leader change loses the locks.
@NullMarked
package io.capstan.sql.table.transaction;

import org.jspecify.annotations.NullMarked;
