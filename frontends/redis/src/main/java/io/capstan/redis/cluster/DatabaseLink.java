package io.capstan.redis.cluster;

import io.capstan.redis.command.CommandTable;
import io.capstan.redis.command.Lookups;
import io.capstan.serving.GatewayNode;

/// All that a node has for one numbered database.
public record DatabaseLink(
        DatabaseTable table, Submitter submitter, DatabaseEvents events, Waiters waiters) {
    public static final int DATABASES = 16;

    public static DatabaseLink open(
            GatewayNode node, int number, CommandTable commands, Lookups lookups) {
        DatabaseTable table = new DatabaseTable(node, number);
        DatabaseLink link =
                new DatabaseLink(
                        table,
                        new Submitter(node, table, commands, lookups),
                        new DatabaseEvents(node, table),
                        new Waiters());
        link.events.add(link.waiters);
        return link;
    }

    public boolean exists() {
        return table.entry().isPresent();
    }
}
