/// A client's session: its transactions, prepared statements, portals and settings. It implements
/// `sql.api` over the port `sql.store`. Start with [io.capstan.sql.session.Engine].
///
/// A statement goes from `PlannedStatement`, which caches its `Plan`, through `StatementRunner`,
/// which gives it a transaction and repeats it after a conflict, to a `StatementResult`. All the
/// while its `OpenStatement` owns it; see sql/design/statements.md.
@NullMarked
package io.capstan.sql.session;

import org.jspecify.annotations.NullMarked;
