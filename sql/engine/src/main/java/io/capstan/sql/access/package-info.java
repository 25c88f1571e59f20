/// Roles and privileges in SQL. The engine reaches the store with all rights, so it checks each
/// statement whenever it runs, never when it is planned.
@NullMarked
package io.capstan.sql.access;

import org.jspecify.annotations.NullMarked;
