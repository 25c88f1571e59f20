package io.capstan.core.consistency;

import io.capstan.core.Internal;
import java.util.Collections;
import java.util.EnumSet;

/// What a table's replication protocol does, with the table's options. Code outside a protocol's
/// package asks [TablePolicy#has], never for the protocol's name.
///
/// The catalog stores the letters, so a letter never changes its meaning.
@Internal
public enum Trait {
    /// The writes of a shard have one order. Otherwise replicas accept them in any order and merge
    /// them, by the rule in [TablePolicy#quorum].
    ONE_ORDER('O'),

    /// One replica at a time leads a shard.
    LEADER('L'),

    /// The leader hands over on request, so that the balancer and users can choose leaders.
    LEADER_TRANSFER('H'),

    /// The leader carries out changes of members: it adds a learner, and later promotes it.
    /// Otherwise the shard's row in the catalog decides them.
    LEADER_CHANGES_MEMBERS('M'),

    /// The system group appoints the leader, and records which replicas are in sync with it.
    EPOCHS('E'),

    /// Transactions, reads at a timestamp, and `commit_wait`.
    TRANSACTIONS('T'),

    /// Shards split and merge, and the table can have a directory.
    SPLITS('S'),

    /// A request may say how many replicas it needs.
    REQUEST_QUORUMS('Q'),

    /// A change of the leader can lose acknowledged writes.
    LOSSY_FAILOVER('F'),

    /// Replicas may lie, so that the answer of a single one proves nothing.
    BYZANTINE('B'),
    /// Log and rows are only in memory. Rows may be evicted, and a shard may lose all of them.
    IN_MEMORY('V'),

    /// Reads at `linearizable` are possible. It follows from a protocol's guarantees, and need not
    /// be declared.
    LINEARIZABLE('R');

    public final char letter;

    Trait(char letter) {
        this.letter = letter;
    }

    /// The traits of a consensus log such as Raft's, as a new set.
    public static EnumSet<Trait> ofConsensusLog() {
        return setOf(
                ONE_ORDER, LEADER, LEADER_TRANSFER, LEADER_CHANGES_MEMBERS, TRANSACTIONS, SPLITS);
    }

    /// A new set, which may be empty.
    public static EnumSet<Trait> setOf(Trait... traits) {
        EnumSet<Trait> set = EnumSet.noneOf(Trait.class);
        Collections.addAll(set, traits);
        return set;
    }
}
