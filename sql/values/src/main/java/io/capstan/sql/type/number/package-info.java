/// Parses, prints and calculates integers, floating-point numbers and `numeric` values.
@NullMarked
package io.capstan.sql.type.number;

import org.jspecify.annotations.NullMarked;
