/// Plans and runs INSERT, UPDATE, DELETE and COPY FROM. The query planner finds and locks the rows;
/// `table.write` changes them.
@NullMarked
package io.capstan.sql.dml;

import org.jspecify.annotations.NullMarked;
