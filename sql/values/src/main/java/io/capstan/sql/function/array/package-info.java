/// Operators and functions of arrays, and `generate_series`.
@NullMarked
package io.capstan.sql.function.array;

import org.jspecify.annotations.NullMarked;
