/// The keys and bounds of partitioned tables: which partition takes a row, and which can hold the
/// rows of a query. Start with [PartitionMap].
@NullMarked
package io.capstan.sql.partition;

import org.jspecify.annotations.NullMarked;
