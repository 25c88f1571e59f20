package io.capstan.sim.workload;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.sim.swarm.TableSpec;
import java.util.Optional;

/// What the clients of a run do, as the simulation and its faults see it.
public interface ClientLoad {
    record HotKey(TableId table, Bytes key) {}

    /// Clients may use this table from now on, and the checks expect the guarantees `promised`.
    void addTable(TableSpec table, TableId id, Guarantees promised);

    /// Whether the clients have prepared their tables. Faults begin only afterwards.
    default boolean isReady() {
        return true;
    }

    /// Starts the bursts; the operations should last for about this time.
    void start(long forNanos);

    /// Starts a burst now, so that operations coincide with a fault.
    void burst();

    /// Idle clients read the keys of the latest burst again, so that a lost write is noticed before
    /// another one overwrites it.
    void rereadHotKeys();

    /// A key of the latest burst, at which a split would disturb the clients most.
    default Optional<HotKey> hotKey(Randomness random) {
        return Optional.empty();
    }

    /// Whether tables get other ids and policies than those of the configuration.
    default boolean replacesTables() {
        return false;
    }

    /// Starts no further operations.
    void stop();

    boolean isDone();

    /// Reads every key that clients may have written, at the end of a run; `done` runs afterwards.
    void readAllKeys(Runnable done);

    /// How many times the usual time [#readAllKeys] may take.
    default int lastRounds() {
        return 1;
    }

    /// Releases what the clients hold, however the run has ended.
    default void close() {}
}
