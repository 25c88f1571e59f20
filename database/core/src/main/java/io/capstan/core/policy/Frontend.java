package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.locality.Placement;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The protocol of another database, through which applications use a table.
@Internal
public enum Frontend {
    SQL,
    CQL,
    DYNAMODB,
    ETCD,
    REDIS;

    /// The front end that keeps its users' rows in this table; empty for a key-value table.
    public static Optional<Frontend> of(String table, TablePolicy policy) {
        return Arrays.stream(values())
                .filter(each -> table.startsWith(each.word() + ".") && each.canHave(table, policy))
                .findFirst();
    }

    private boolean canHave(String table, TablePolicy policy) {
        return switch (this) {
            case SQL -> true;
            case CQL -> policy.keepsPrefixes() && policy.has(Trait.REQUEST_QUORUMS);
            case DYNAMODB, ETCD -> policy.keepsPrefixes();
            case REDIS -> GatewayTables.isOfRedis(table, policy.keepsPrefixes());
        };
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// `storedName`: the name of the cluster's table that has the rows.
    public FrontendCard card(String storedName, Guarantees table, Placement placement) {
        return switch (this) {
            case SQL -> new SqlCard(storedName, table, placement).card();
            case CQL -> GatewayCards.cql(table);
            case DYNAMODB -> GatewayCards.dynamoDb(table);
            case ETCD -> GatewayCards.etcd(table);
            case REDIS -> GatewayCards.redis(table);
        };
    }
}
