/// Arithmetic operators and mathematical functions.
@NullMarked
package io.capstan.sql.function.math;

import org.jspecify.annotations.NullMarked;
