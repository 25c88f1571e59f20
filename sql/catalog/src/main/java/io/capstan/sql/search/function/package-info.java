/// The SQL functions and operators of text search.
@NullMarked
package io.capstan.sql.search.function;

import org.jspecify.annotations.NullMarked;
