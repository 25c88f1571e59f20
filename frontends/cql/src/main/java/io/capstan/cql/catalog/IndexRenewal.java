package io.capstan.cql.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.cql.ddl.SchemaChange;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.type.Numbers;
import io.capstan.kernel.cell.RestoreMark;
import io.capstan.serving.GatewayNode;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gives every index new, empty storage after a restore, a recovery, or the upgrade to version 14;
/// [SchemaJobs] then fills it. The old storage is from another moment or replica than its table,
/// and its deletions could hide new entries.
///
/// Invariant: the marks that make nodes distrust the indexes change last, so after a crash it
/// begins again.
record IndexRenewal(GatewayNode node, SchemaFollower follower, SchemaWriter writer) {
    /// `ended` learns whether it has succeeded.
    void run(Consumer<Boolean> ended) {
        renew(
                List.copyOf(follower.schema().keyspaces().keySet()).iterator(),
                follower.restoreMark(),
                ended);
    }

    private void renew(Iterator<String> keyspaces, Bytes mark, Consumer<Boolean> ended) {
        if (!keyspaces.hasNext()) {
            clearMarks(mark, ended);
        } else if (writer.isFull()) {
            ended.accept(false);
        } else {
            String name = keyspaces.next();
            writer.submit(
                    schema ->
                            follower.restoreMark().equals(mark)
                                    ? renewed(schema.keyspace(name))
                                    : null,
                    _ -> renew(keyspaces, mark, ended),
                    _ -> ended.accept(false));
        }
    }

    private @Nullable SchemaChange renewed(@Nullable Keyspace keyspace) {
        if (keyspace == null
                || keyspace.tables().values().stream().allMatch(table -> table.indexes().isEmpty()))
            return null;
        return SchemaChange.of(
                SchemaChange.Verb.UPDATED,
                SchemaChange.Target.KEYSPACE,
                "",
                keyspace.withEachIndex(
                        index -> index.unbuilt(Numbers.ofInt((int) node.loop().randomLong()))));
    }

    private void clearMarks(Bytes mark, Consumer<Boolean> ended) {
        follower.write(
                List.of(
                        mark.isEmpty()
                                ? new Condition.Absent(RestoreMark.KEY)
                                : new Condition.ValueIs(RestoreMark.KEY, mark)),
                List.of(
                        new Mutation.Delete(RestoreMark.KEY),
                        SchemaRows.renewedAfter(node.view().lastRecovery())),
                outcome ->
                        follower.refresh(
                                () -> ended.accept(outcome instanceof Outcome.Done),
                                _ -> ended.accept(false)));
    }
}
