/// Removes the rows that no catalog names any more. See sql/design/sql-storage.md.
@NullMarked
package io.capstan.sql.table.cleaner;

import org.jspecify.annotations.NullMarked;
