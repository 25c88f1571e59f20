/// Stored tables as queries read them: their names, and the format of their rows and index entries.
@NullMarked
package io.capstan.sql.table;

import org.jspecify.annotations.NullMarked;
