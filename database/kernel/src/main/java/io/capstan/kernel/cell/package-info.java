/// The rows of tables with `conflict=cells`: every column, and every element of a collection, has a
/// timestamp of its own and is merged by itself, with Cassandra's rules.
///
/// [Cell] and [Cells] are the data and the rules, [CellKeys] the order of rows in partitions, and
/// [CellRows] the form in which replicas hold them.
///
/// Lakshman and Malik, "Cassandra: A Decentralized Structured Storage System" (2010).
@NullMarked
package io.capstan.kernel.cell;

import org.jspecify.annotations.NullMarked;
