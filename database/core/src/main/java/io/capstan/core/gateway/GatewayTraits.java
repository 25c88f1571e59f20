package io.capstan.core.gateway;

import io.capstan.core.Internal;
import io.capstan.core.format.Feature;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the database must know of a gateway. A method with the parameter `table` is asked only
/// about names that the gateway [claims][#claims].
///
/// Users' data is in the tables `WORD:NAME`, and the gateway's own rows, such as its schema, in
/// `WORD-own:NAME`. No other table can have a colon, so a new gateway never takes over a user's
/// table. The gateways of releases up to 0.4 have other names.
@Internal
public interface GatewayTraits {
    /// Its name in tables, flags, metrics and logs. It is stored, and never changes.
    String word();

    String displayName();

    /// What the cluster's version must allow before it serves.
    Feature feature();

    default boolean isDataName(String name) {
        return name.startsWith(word() + ":");
    }

    /// No grant on the data covers such a table.
    default boolean isOwnName(String name) {
        return name.startsWith(word() + "-own:");
    }

    default boolean claims(String name) {
        return isDataName(name) || isOwnName(name);
    }

    /// Its shard programs have this kind and the next fifteen.
    int firstProgram();

    /// Whether the table's programs give out numbers, which must leap after a restore or a
    /// recovery.
    boolean keepsEpochs(String table);

    /// Why the table must be one shard; empty if it may have more.
    default Optional<String> whyOneShard(String table) {
        return Optional.empty();
    }

    /// Whether users may create its tables themselves, to choose their options. Such a table must
    /// run programs.
    default boolean hasTablesOfUsers() {
        return false;
    }

    /// The options of a new table, unless its creator names them.
    default SortedMap<String, String> defaultOptions() {
        return new TreeMap<>();
    }

    /// Whether no write to its tables may have fewer replicas than their `write_quorum`.
    default boolean excludesWeakerWrites() {
        return false;
    }

    /// Whether grants use longer names than the tables that store the rows can have.
    default boolean hasLongNames() {
        return false;
    }

    /// Whether a rate limit on `A` also covers the tables `A.B`.
    default boolean hasNestedNames() {
        return false;
    }
}
