package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.Availability.Kind;
import io.capstan.core.policy.Requirement.Dependency;
import io.capstan.core.version.ConflictRule;
import java.util.ArrayList;
import java.util.List;

/// Derives the cards of the tables of CQL, DynamoDB, etcd and Redis, in the words of these
/// protocols.
final class GatewayCards {
    private GatewayCards() {}

    /// Each request names its own number of replicas, so the table's quorums do not count.
    static FrontendCard cql(Guarantees table) {
        int replicas = table.policy().replicas();
        Requirement majority = Requirement.of(replicas / 2 + 1);
        AccessMode one = new AccessMode("ONE", Consistency.EVENTUAL, replicas == 1, false);
        AccessMode quorum = new AccessMode("QUORUM", Consistency.EVENTUAL, true, false);
        AccessMode serial = new AccessMode("SERIAL", Consistency.LINEARIZABLE, true, true);
        List<Availability> promises =
                List.of(
                        new Availability(Kind.READ, one, "ONE", Requirement.of(1)),
                        new Availability(Kind.WRITE, one, "ONE", Requirement.of(1)),
                        new Availability(
                                Kind.SEVERAL_ROWS,
                                one,
                                "logged batches at ONE",
                                Requirement.of(1).and(Dependency.CQL_BATCH_LOG)),
                        new Availability(Kind.READ, quorum, "QUORUM", majority),
                        new Availability(Kind.WRITE, quorum, "QUORUM", majority),
                        new Availability(
                                Kind.READ,
                                serial,
                                "SERIAL",
                                majority.and(Dependency.CQL_REGISTERS)),
                        new Availability(
                                Kind.WRITE, serial, "IF", majority.and(Dependency.CQL_REGISTERS)));
        CardText wording =
                new CardText(
                                "quorum N="
                                        + replicas
                                        + ", R and W by request, "
                                        + ConflictText.name(ConflictRule.CELLS),
                                "at ONE and LOCAL_ONE, the drivers' default: "
                                        + one.describe()
                                        + "; at QUORUM, with writes at QUORUM: "
                                        + quorum.describe()
                                        + "; at SERIAL, if all writes have IF: "
                                        + serial.describe(),
                                replicas == 1
                                        ? table.rules().card(table).survives()
                                        : (replicas - majority.replicas())
                                                + " of "
                                                + replicas
                                                + " replicas down at QUORUM; "
                                                + (replicas - 1)
                                                + " down at ONE",
                                ConflictText.inPartition(ConflictRule.CELLS),
                                "a request waits for as many replicas as its level names; IF and SERIAL take several rounds",
                                "none; a logged batch takes effect wholly or not at all, but not at one moment")
                        .with(
                                "needs",
                                "a majority of cql-schema for schema changes, and a replica of it after a node's start; a majority of the system group for the cluster's first logged batch and the table's first IF or SERIAL");
        return new FrontendCard(table, promises, wording, "none through CQL");
    }

    /// The level of DynamoDB's reads without `ConsistentRead`. All clients of a node share a
    /// session, so the default level must not let one client's write stop the reads of all.
    private static Consistency plainLevel(TablePolicy policy) {
        return policy.consistency() instanceof Consistency.ReadYourWrites
                        && policy.floor().isEmpty()
                ? Consistency.EVENTUAL
                : policy.consistency();
    }

    static FrontendCard dynamoDb(Guarantees table) {
        boolean hasTransactions = table.policy().has(Trait.TRANSACTIONS);
        AccessMode usual = AccessMode.of(AccessMode.DEFAULT, table, plainLevel(table.policy()));
        AccessMode consistent = AccessMode.of("ConsistentRead", table, Consistency.LINEARIZABLE);
        List<Availability> promises = writes(table, usual);
        boolean isOffered = table.supports(consistent.level());
        if (isOffered) promises.addAll(Availability.ofReads(table, consistent, consistent.name()));
        promises.addAll(Availability.ofReads(table, usual, "plain reads"));
        CardText wording =
                table.rules()
                        .card(table)
                        .withReads(
                                usual.describe()
                                        + (usual.isSessionLevel()
                                                ? "; all clients of a node are one session"
                                                : "")
                                        + "; with ConsistentRead: "
                                        + (isOffered ? consistent.describe() : "refused")
                                        + (hasTransactions ? "; global indexes may lag" : ""))
                        .withPartition(
                                usual.hasConditions()
                                        ? ""
                                        : "; of two concurrent writes to one item one is LOST")
                        .withTransaction(
                                hasTransactions
                                        ? "TransactWriteItems and TransactGetItems are serializable"
                                        : usual.hasConditions()
                                                ? "refused"
                                                : "refused, like updates and conditions")
                        .with(
                                "needs",
                                "a majority of dynamodb-tables for changes of the table, and for a node's first request to it");
        return new FrontendCard(
                table,
                promises,
                wording,
                hasTransactions
                        ? "a stream has every change once, in order per item"
                        : "streams are refused");
    }

    static FrontendCard etcd(Guarantees table) {
        AccessMode usual = AccessMode.of(AccessMode.DEFAULT, table, Consistency.LINEARIZABLE);
        AccessMode stale = AccessMode.of("serializable", table, Consistency.EVENTUAL);
        List<Availability> promises = writes(table, usual);
        promises.addAll(0, Availability.ofReads(table, usual, "reads"));
        boolean isOffered = table.checkLevel("", stale.level()) instanceof LevelCheck.Allowed;
        if (isOffered) promises.addAll(Availability.ofReads(table, stale, "serializable reads"));
        CardText wording =
                table.rules()
                        .card(table)
                        .withReads(
                                usual.describe()
                                        + "; with the option serializable: "
                                        + (isOffered ? stale.describe() : "refused"))
                        .withPartition("")
                        .withTransaction(
                                "a Txn is one linearizable step; a lock needs fencing, since its lease can expire unnoticed");
        return new FrontendCard(
                table,
                promises,
                wording,
                "a watch has every change once, in the order of revisions");
    }

    static FrontendCard redis(Guarantees table) {
        AccessMode usual = AccessMode.of(AccessMode.DEFAULT, table, Consistency.LINEARIZABLE);
        AccessMode stale = AccessMode.of("READONLY", table, Consistency.EVENTUAL);
        Requirement majority = Requirement.ofWrites(table);
        List<Availability> promises = new ArrayList<>(Availability.ofReads(table, usual, "reads"));
        promises.add(new Availability(Kind.WRITE, usual, "writes", majority));
        promises.add(new Availability(Kind.SEVERAL_ROWS, usual, "MULTI", majority));
        boolean isOffered = table.checkLevel("", stale.level()) instanceof LevelCheck.Allowed;
        if (isOffered) promises.addAll(Availability.ofReads(table, stale, "READONLY reads"));
        CardText wording =
                table.rules()
                        .card(table)
                        .withReads(
                                usual.describe()
                                        + "; after READONLY: "
                                        + (isOffered ? stale.describe() : "refused"))
                        .withPartition("")
                        .withTransaction(
                                "a command, a MULTI and a script are one linearizable step each");
        if (table.policy().has(Trait.IN_MEMORY))
            wording =
                    wording.with(
                            "keys",
                            "a key MAY BE LOST at any time, with all its elements; never a part of it");
        return new FrontendCard(table, promises, wording, "none through Redis");
    }

    private static List<Availability> writes(Guarantees table, AccessMode mode) {
        List<Availability> promises = new ArrayList<>();
        promises.add(new Availability(Kind.WRITE, mode, "writes", Requirement.ofWrites(table)));
        if (table.policy().has(Trait.TRANSACTIONS))
            promises.add(
                    new Availability(
                            Kind.SEVERAL_ROWS, mode, "transactions", Requirement.ofWrites(table)));
        return promises;
    }
}
