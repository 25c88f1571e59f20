/// Aggregate and window functions.
@NullMarked
package io.capstan.sql.function.aggregate;

import org.jspecify.annotations.NullMarked;
