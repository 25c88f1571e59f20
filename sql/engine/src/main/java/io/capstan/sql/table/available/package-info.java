/// Available tables: how a transaction reads and writes their rows, and how their constraints hold.
/// Start with [io.capstan.sql.table.available.AvailableWrites]; sql/design/available-tables.md and
/// available-constraints.md have the design.
@NullMarked
package io.capstan.sql.table.available;

import org.jspecify.annotations.NullMarked;
