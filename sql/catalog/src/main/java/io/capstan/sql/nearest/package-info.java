/// Vector indexes: the keys of their entries, and the search for the rows nearest to a vector. See
/// sql/design/vectors.md.
@NullMarked
package io.capstan.sql.nearest;

import org.jspecify.annotations.NullMarked;
