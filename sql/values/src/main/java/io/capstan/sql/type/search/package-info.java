/// The values of `tsvector` and `tsquery`, their formats, and the match of one with the other.
@NullMarked
package io.capstan.sql.type.search;

import org.jspecify.annotations.NullMarked;
