/// Parses, prints and calculates dates, times, timestamps and intervals, and names time zones.
@NullMarked
package io.capstan.sql.type.time;

import org.jspecify.annotations.NullMarked;
