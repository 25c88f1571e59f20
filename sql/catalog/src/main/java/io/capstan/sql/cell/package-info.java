/// The rows and indexes of available tables as cells. See docs/internals/available-tables.md.
@NullMarked
package io.capstan.sql.cell;

import org.jspecify.annotations.NullMarked;
