package io.capstan.operatorsim.application;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// A table of numbers by numbers, used through one protocol. This is all that a feature must offer
/// to meet every operation; [Kind] lists the implementations.
///
/// The methods wait. Each may throw a [io.capstan.operatorsim.cluster.Failure], and can then be
/// repeated.
public interface Application {
    /// Creates what is missing of its schema.
    void create();

    /// Whether it keeps rows in the cluster's table of this name.
    boolean uses(String table);

    /// A `ttlSeconds` of 0 is no expiry.
    void put(int key, long value, int ttlSeconds);

    void delete(int key);

    default void deleteToFreeSpace(int key) {
        delete(key);
    }

    /// All rows, at a level that includes acknowledged writes if the table has one.
    SortedMap<Integer, Item> read();

    /// Removes the table with its rows.
    void drop();

    default boolean reusesDeletedKeys() {
        return true;
    }

    default boolean hasExpiry() {
        return true;
    }

    /// The values of all keys as each index finds them.
    default List<SortedMap<Integer, Long>> readIndexes() {
        return List.of();
    }

    /// The tables of the run's workload as text, if they have the same protocol.
    default List<String> readWorkload() {
        return List.of();
    }

    /// A new reader of its changes; empty if the protocol has none.
    default Optional<ChangeReader> follower() {
        return Optional.empty();
    }

    /// The replicas that it has asked for in each region; empty if they may be anywhere.
    default Map<String, Integer> replicasByRegion(int total) {
        return Map.of();
    }

    /// Asks for so many replicas. Returns false if the protocol leaves that to `table alter`.
    default boolean declareReplicas(int total) {
        return false;
    }

    /// Asks for so many shards. Returns false if the protocol leaves that to `table alter`.
    default boolean declareShards(int count) {
        return false;
    }

    /// Writes what makes [#drop] meet the limits of its steps, if a few rows do not.
    default void makeCostlyToDrop() {}

    /// A write that changes no row of [#read], if the product lets clients go on during a restore
    /// in place.
    default Optional<Runnable> sideWrite() {
        return Optional.empty();
    }

    /// The region `us` has got its first node.
    default void regionAdded() {}

    /// Keeps the token of the last write. The result checks that a session with it finds that
    /// write, or is refused.
    default Runnable saveSession() {
        return () -> {};
    }

    /// Does what the manual asks of its owner after `capstan recover`.
    default void repairAfterRecovery() {}

    /// The names by which a sink knows the table. `database` is empty outside SQL.
    record Source(String database, String table, String keyColumn, String valueColumn) {}

    default Optional<Source> sinkSource() {
        return Optional.empty();
    }
}
