package io.capstan.cql.catalog;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.gateway.RestoreMark;
import io.capstan.core.Bytes;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.cql.ddl.SchemaChange;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.type.Numbers;
import io.capstan.serving.GatewayNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives every index new, empty storage after a restore, a recovery, or the upgrade to version 14;
/// [SchemaJobs] then fills it. The old storage is from another moment or replica than its table,
/// and its deletions could hide new entries.
///
/// Invariant: the marks that make nodes distrust the indexes change last, so after a crash it
/// begins again.
record IndexRenewal(GatewayNode node, SchemaFollower follower, SchemaWriter writer) {

    Promise<Nothing> run() {
        Bytes mark = follower.restoreMark();
        return Promise.forEach(
                        List.copyOf(follower.schema().keyspaces().keySet()),
                        name ->
                                writer.submit(schema ->
                                        follower.restoreMark().equals(mark)
                                                ? renewed(schema.keyspace(name))
                                                : null))
                .then(_ -> clearMarks(mark))
                .then(_ -> follower.refresh());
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

    private Promise<Boolean> clearMarks(Bytes mark) {
        return follower.table.writeEvenIfFull(
                List.of(
                        mark.isEmpty()
                                ? new Condition.Absent(RestoreMark.KEY)
                                : new Condition.ValueIs(RestoreMark.KEY, mark)),
                List.of(
                        new Mutation.Delete(RestoreMark.KEY),
                        SchemaRows.renewedAfter(node.view().lastRecovery())));
    }
}
