package io.capstan.client.gateway;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.CardText;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.LevelCheck;
import java.util.List;

/// The gateway for etcd's v3 API.
final class EtcdDescription implements GatewayDescription {
    @Override
    public String word() {
        return "etcd";
    }

    @Override
    public String displayName() {
        return "etcd";
    }

    @Override
    public Feature feature() {
        return Feature.GATEWAYS;
    }

    @Override
    public Port port() {
        return new Port("etcd", 2379, true);
    }

    @Override
    public int firstProgram() {
        return 32;
    }

    @Override
    public boolean isDataName(String name) {
        return name.startsWith("etcd.");
    }

    @Override
    public boolean isOwnName(String name) {
        return name.startsWith("etcd-");
    }

    @Override
    public boolean keepsEpochs(String table) {
        return isDataName(table);
    }

    /// Tokens are logins, and no data. Those of the present stay valid.
    @Override
    public boolean staysInRestore(String table) {
        return table.equals("etcd-tokens");
    }

    @Override
    public FrontendCard card(Guarantees table) {
        AccessMode usual = AccessMode.of(AccessMode.DEFAULT, table, Consistency.LINEARIZABLE);
        AccessMode stale = AccessMode.of("serializable", table, Consistency.EVENTUAL);
        List<Availability> promises = Availability.ofWrites(table, usual);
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
}
