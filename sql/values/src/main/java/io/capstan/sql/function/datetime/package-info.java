/// Operators and functions of dates, times, timestamps and intervals.
@NullMarked
package io.capstan.sql.function.datetime;

import org.jspecify.annotations.NullMarked;
