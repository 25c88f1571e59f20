/// The operators and functions of the geometric types (PostgreSQL's manual, 9.11).
@NullMarked
package io.capstan.sql.function.geometry;

import org.jspecify.annotations.NullMarked;
