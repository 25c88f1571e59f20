package io.capstan.client.gateway;

import io.capstan.core.Internal;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.Availability.Kind;
import io.capstan.core.policy.CardText;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.Requirement;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The gateway for ZooKeeper's protocol.
@Internal
public final class ZooKeeperDescription implements GatewayDescription {
    public static final String TABLE = "zookeeper:tree";

    @Override
    public String word() {
        return "zookeeper";
    }

    @Override
    public String displayName() {
        return "ZooKeeper";
    }

    @Override
    public Feature feature() {
        return Feature.TREE_PROGRAMS;
    }

    @Override
    public Port port() {
        return new Port("ZooKeeper", 2181, false);
    }

    @Override
    public int firstProgram() {
        return 80;
    }

    @Override
    public boolean keepsEpochs(String table) {
        return true;
    }

    @Override
    public boolean hasTablesOfUsers() {
        return true;
    }

    @Override
    public boolean hasOwnAccessLists() {
        return true;
    }

    @Override
    public boolean closesInRestore() {
        return true;
    }

    @Override
    public Optional<String> whyOneShard(String table) {
        return Optional.of("all changes of ZooKeeper's tree have one order");
    }

    @Override
    public SortedMap<String, String> defaultOptions() {
        SortedMap<String, String> options = new TreeMap<>();
        options.put("shards", "1");
        // A list of children passes the deleted ones for as long, and no call reads an old version.
        options.put("version_age", "10s");
        return options;
    }

    @Override
    public FrontendCard card(Guarantees table) {
        AccessMode usual = AccessMode.of(AccessMode.DEFAULT, table, table.policy().consistency());
        // Every answer needs a session, and only a majority renews that.
        Requirement majority = Requirement.ofWrites(table);
        CardText wording =
                table.rules()
                        .card(table)
                        .withReads(usual.describe() + "; after sync: linearizable")
                        .withSurvives(
                                "as many replicas down as still allow writes, since every answer needs a session")
                        .withPartition("")
                        .withTransaction(
                                "a multi is one linearizable step; a lock needs fencing, since its session can expire unnoticed");
        return new FrontendCard(
                table,
                List.of(
                        new Availability(Kind.READ, usual, "reads", majority),
                        new Availability(Kind.WRITE, usual, "writes", majority),
                        new Availability(Kind.SEVERAL_ROWS, usual, "multi", majority)),
                wording,
                "a watch's event comes before any answer that shows its change");
    }
}
