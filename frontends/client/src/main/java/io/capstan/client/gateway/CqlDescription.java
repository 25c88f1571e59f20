package io.capstan.client.gateway;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.Availability.Kind;
import io.capstan.core.policy.CardText;
import io.capstan.core.policy.ConflictText;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.Requirement;
import io.capstan.core.policy.Requirement.Dependency;
import io.capstan.core.version.ConflictRule;
import java.util.List;
import java.util.Optional;

/// The gateway for Cassandra's protocol.
final class CqlDescription implements GatewayDescription {
    @Override
    public String word() {
        return "cql";
    }

    @Override
    public String displayName() {
        return "CQL";
    }

    @Override
    public Feature feature() {
        return Feature.GATEWAYS;
    }

    @Override
    public Port port() {
        return new Port("Cassandra", 9042, false);
    }

    @Override
    public int firstProgram() {
        return 48;
    }

    @Override
    public boolean isDataName(String name) {
        return name.startsWith("cql.");
    }

    @Override
    public boolean isOwnName(String name) {
        return name.startsWith("cql-");
    }

    @Override
    public boolean keepsEpochs(String table) {
        return false;
    }

    @Override
    public boolean advertisesOnlyIpAddresses() {
        return true;
    }

    @Override
    public boolean hasLongNames() {
        return true;
    }

    @Override
    public boolean hasNestedNames() {
        return true;
    }

    @Override
    public Optional<String> whyOneShard(String table) {
        return table.equals(RestoreMark.TABLE)
                ? Optional.of("CQL reads and changes it in one step")
                : Optional.empty();
    }

    /// These rows say which schema each running node uses.
    @Override
    public boolean staysInRestore(String table, Bytes key) {
        return table.equals(RestoreMark.TABLE) && key.startsWith(Bytes.utf8("n"));
    }

    @Override
    public boolean hasCardFor(TablePolicy policy) {
        return policy.has(Trait.REQUEST_QUORUMS);
    }

    /// Each request names its own number of replicas, so the table's quorums do not count.
    @Override
    public FrontendCard card(Guarantees table) {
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
                                Requirement.of(1).and(Dependency.BATCH_LOG)),
                        new Availability(Kind.READ, quorum, "QUORUM", majority),
                        new Availability(Kind.WRITE, quorum, "QUORUM", majority),
                        new Availability(
                                Kind.READ, serial, "SERIAL", majority.and(Dependency.REGISTERS)),
                        new Availability(
                                Kind.WRITE, serial, "IF", majority.and(Dependency.REGISTERS)));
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
                                "a majority of cql-schema for schema changes, and a replica of it after a node's start; a majority of the system group for the table's first IF or SERIAL, and for a logged batch if its data centre has no batch log yet");
        return new FrontendCard(table, promises, wording, "none through CQL");
    }
}
