/// The rows and indexes of available tables as cells. See sql/design/available-tables.md.
@NullMarked
package io.capstan.sql.cell;

import org.jspecify.annotations.NullMarked;
