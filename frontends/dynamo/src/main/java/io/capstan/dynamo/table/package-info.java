/// The definition of a table, and the keys of the rows that hold its items, indexes and stream.
@NullMarked
package io.capstan.dynamo.table;

import org.jspecify.annotations.NullMarked;
