package io.capstan.cli.common;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Which table to use, and how to print.
public final class TableOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    private static final ReadOptions NEWEST =
            ReadOptions.at(Consistency.LINEARIZABLE).orElse(Consistency.EVENTUAL);

    private ReplicaCount replies = ReplicaCount.AS_TABLE;

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description = "The table's name (default: ${DEFAULT-VALUE}).")
    private String table = "demo";

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    @Option(
            names = "--replies",
            paramLabel = "N",
            description =
                    "For tables with replication=quorum: how many replicas must answer a read or"
                            + " store a write; one, local_majority, majority, all or a number (default: the"
                            + " table's).")
    void replies(String text) {
        replies =
                ReplicaCount.parse(text)
                        .orElseThrow(() ->
                                new ParameterException(
                                        mixee.commandLine(),
                                        "--replies takes one, local_majority, majority, all or a number, not '"
                                                + text
                                                + "'"));
    }

    /// Looks up the table. This works without a majority of the system shard, too: the table's own
    /// shards may still have one.
    public Table openTable(CapstanClient client) {
        return openNamed(client, table);
    }

    /// Looks up a further table in the same way.
    public Table openNamed(CapstanClient client, String name) {
        return new TableResolver(client)
                .open(name, TableResolver.Use.OVERWRITE, stored -> openStored(client, stored));
    }

    private Table openStored(CapstanClient client, String name) {
        return findKnown(client, name)
                .filter(found -> !found.policy().has(Trait.LEADER))
                .orElseGet(() -> client.table(name, NEWEST))
                .withReplicas(replies);
    }

    /// The table as any node knows it; empty if that node does not know it.
    private static Optional<Table> findKnown(CapstanClient client, String name) {
        try {
            return Optional.of(client.table(name, ReadOptions.at(Consistency.EVENTUAL)));
        } catch (CapstanException missing) {
            if (!missing.is(ErrorCode.UNKNOWN_TABLE)) throw missing;
            return Optional.empty();
        }
    }

    /// Looks up the table for a read. A read that accepts less than linearizable must not fail
    /// because the lookup needed a majority.
    public Table openTable(CapstanClient client, ConsistencyOptions read) {
        return new TableResolver(client)
                .open(
                        table,
                        TableResolver.Use.AS_A_WHOLE,
                        stored -> openStored(client, stored, read));
    }

    private Table openStored(CapstanClient client, String name, ConsistencyOptions read) {
        if (!read.allowsWeakAnswer()) return openStored(client, name);
        return findKnown(client, name)
                .map(found -> found.withReplicas(replies))
                .orElseGet(() -> openStored(client, name));
    }

    public boolean json() {
        return json;
    }
}
