/// Transactions of the store, together with the catalog that they see and change.
///
/// Invariants
/// 1. A statement reads with the catalog of its snapshot: its first read expects the catalog's
///    version. A lock for a write may leave that to 2.
/// 2. A transaction commits only if no table whose rows it wrote or locked has changed: its commit
///    expects each table's version row. Changes of other tables do not affect it.
/// 3. Schema changes run one at a time: each holds the lock on the catalog's version.
/// 4. Before a schema change uses the rows of a table that it changes, it locks the table and
///    commits a fence into its version row; so does a LOCK TABLE that excludes writers. By 2 no
///    writer commits from then on. The holder commits only if its fence is still there.
/// 5. Rows that are written outside their transaction have a storage id that no committed catalog
///    names, and that is recorded as garbage until one does.
///
/// Locks only make transactions wait for each other. Every invariant is verified at commit, so it
/// also holds when a leader change loses the locks.
@NullMarked
package io.capstan.sql.table.transaction;

import org.jspecify.annotations.NullMarked;
