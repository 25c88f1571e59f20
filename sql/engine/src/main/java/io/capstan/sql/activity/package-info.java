/// What the sessions of a cluster do, which locks they hold, and how one ends another.
///
/// Each session keeps a [io.capstan.sql.activity.SessionActivity] up to date, which costs a
/// statement a few writes to memory. Only a query of `pg_stat_activity` or `pg_locks` asks all
/// nodes for reports, through the port [io.capstan.sql.activity.SessionDirectory]. Locks are thus
/// shown as their sessions know them; the shards that keep them are not asked.
@NullMarked
package io.capstan.sql.activity;

import org.jspecify.annotations.NullMarked;
