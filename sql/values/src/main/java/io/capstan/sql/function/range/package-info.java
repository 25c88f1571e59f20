/// The operators, functions and aggregates of ranges and multiranges.
@NullMarked
package io.capstan.sql.function.range;

import org.jspecify.annotations.NullMarked;
