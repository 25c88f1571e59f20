/// The `WHERE` clause: which relations Cassandra allows together, and the partitions, slices, index
/// terms and filters that they become.
@NullMarked
package io.capstan.cql.where;

import org.jspecify.annotations.NullMarked;
