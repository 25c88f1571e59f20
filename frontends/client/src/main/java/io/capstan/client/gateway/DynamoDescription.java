package io.capstan.client.gateway;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.CardText;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.policy.Guarantees;
import java.util.List;

/// The gateway for DynamoDB's API.
final class DynamoDescription implements GatewayDescription {
    @Override
    public String word() {
        return "dynamodb";
    }

    @Override
    public String displayName() {
        return "DynamoDB";
    }

    @Override
    public Feature feature() {
        return Feature.GATEWAYS;
    }

    @Override
    public Port port() {
        return new Port("DynamoDB", 8000, true);
    }

    @Override
    public int firstProgram() {
        return 16;
    }

    @Override
    public boolean isDataName(String name) {
        return name.startsWith("dynamodb.");
    }

    @Override
    public boolean isOwnName(String name) {
        return name.startsWith("dynamodb-");
    }

    @Override
    public boolean keepsEpochs(String table) {
        return isDataName(table);
    }

    @Override
    public boolean excludesWeakerWrites() {
        return true;
    }

    @Override
    public boolean hasLongNames() {
        return true;
    }

    /// The level of DynamoDB's reads without `ConsistentRead`. All clients of a node share a
    /// session, so the default level must not let one client's write stop the reads of all.
    private static Consistency plainLevel(TablePolicy policy) {
        return policy.consistency() instanceof Consistency.ReadYourWrites
                        && policy.floor().isEmpty()
                ? Consistency.EVENTUAL
                : policy.consistency();
    }

    @Override
    public FrontendCard card(Guarantees table) {
        boolean hasTransactions = table.policy().has(Trait.TRANSACTIONS);
        AccessMode usual = AccessMode.of(AccessMode.DEFAULT, table, plainLevel(table.policy()));
        AccessMode consistent = AccessMode.of("ConsistentRead", table, Consistency.LINEARIZABLE);
        List<Availability> promises = Availability.ofWrites(table, usual);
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
}
