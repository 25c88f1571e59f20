/// The changes of a SQL table, with column names, in Debezium's envelope. Start with [SqlFeed].
@NullMarked
package io.capstan.sqlstore.change;

import org.jspecify.annotations.NullMarked;
