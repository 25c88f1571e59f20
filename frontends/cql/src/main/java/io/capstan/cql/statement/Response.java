package io.capstan.cql.statement;

import io.capstan.core.Bytes;
import io.capstan.cql.ddl.SchemaChange;
import io.capstan.cql.term.Slot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a statement.
public sealed interface Response {
    Response NOTHING = new Nothing();

    record Nothing() implements Response {}

    /// The columns of a result, and the table that they are said to belong to.
    record Heading(String keyspace, String table, List<Slot> columns) {}

    /// `content` has the values of `count` rows as the protocol sends them. If `pagingState` is not
    /// null, more may follow.
    record Rows(Heading heading, int count, Bytes content, @Nullable Bytes pagingState)
            implements Response {}

    record KeyspaceSet(String keyspace) implements Response {}

    record SchemaChanged(SchemaChange change) implements Response {}
}
