/// Rows, SQL, traces and the comparison of consistency levels.
@NullMarked
package io.capstan.console.table;

import org.jspecify.annotations.NullMarked;
