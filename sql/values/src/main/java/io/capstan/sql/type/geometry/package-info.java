/// The values of the geometric types, their text, and plane geometry with PostgreSQL's tolerance.
@NullMarked
package io.capstan.sql.type.geometry;

import org.jspecify.annotations.NullMarked;
