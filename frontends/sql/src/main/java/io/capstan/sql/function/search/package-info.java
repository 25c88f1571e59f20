/// The SQL functions and operators of text search.
@NullMarked
package io.capstan.sql.function.search;

import org.jspecify.annotations.NullMarked;
