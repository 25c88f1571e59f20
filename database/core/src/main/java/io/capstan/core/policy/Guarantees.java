package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import java.time.Duration;
import java.util.List;

/// What a table guarantees, derived from its policy by [its protocol][ProtocolRules#guarantees].
/// The card that people read, the router's refusals and the simulator's checks all use it.
///
/// - `writeQuorum`: how many replicas must hold a write before it is acknowledged.
/// - `readQuorum`: how many replicas answer a read that names no level; 1 if a single replica can
///   answer it.
/// - `writeFaultTolerance`: how many replicas may be down while writes and linearizable reads still
///   succeed, once the others have elected a leader or spares have replaced them.
/// - `readFaultTolerance`: how many replicas may be down while reads at `eventual` still succeed.
/// - `levels`: the levels that the table supports, strongest first; `bounded` stands for every
///   bound.
/// - `duringPartition`, `withoutPartition`: what a request that names no level keeps during a
///   partition, and without one.
///
/// Abadi, "Consistency Tradeoffs in Modern Distributed Database System Design" (2012): PACELC.
public record Guarantees(
        ProtocolRules rules,
        TablePolicy policy,
        int writeQuorum,
        int readQuorum,
        int writeFaultTolerance,
        int readFaultTolerance,
        List<Consistency> levels,
        PacelcChoice duringPartition,
        PacelcChoice withoutPartition) {
    /// The property that a table keeps when it cannot have all of them.
    public enum PacelcChoice {
        AVAILABILITY('A'),
        CONSISTENCY('C'),
        LATENCY('L');

        private final char letter;

        PacelcChoice(char letter) {
            this.letter = letter;
        }

        public char letter() {
            return letter;
        }
    }

    public Guarantees {
        levels = List.copyOf(levels);
    }

    /// Invalid for all but the [built-in protocols][ProtocolRegistry#BUILT_IN].
    public static ParseResult<Guarantees> of(TablePolicy policy) {
        return ProtocolRegistry.BUILT_IN.guarantees(policy);
    }

    /// For a log with a leader that supports every level.
    public static Guarantees ofLog(
            ProtocolRules rules, TablePolicy policy, int writeQuorum, int writeFaultTolerance) {
        return ofLog(
                rules,
                policy,
                writeQuorum,
                writeFaultTolerance,
                List.of(
                        Consistency.LINEARIZABLE,
                        new Consistency.Bounded(Duration.ZERO),
                        Consistency.CAUSAL,
                        Consistency.READ_YOUR_WRITES,
                        Consistency.MONOTONIC_READS,
                        Consistency.EVENTUAL));
    }

    /// For a log with a leader, of which any replica answers reads at `eventual`.
    public static Guarantees ofLog(
            ProtocolRules rules,
            TablePolicy policy,
            int writeQuorum,
            int writeFaultTolerance,
            List<Consistency> levels) {
        return new Guarantees(
                rules,
                policy,
                writeQuorum,
                1,
                writeFaultTolerance,
                policy.replicas() - 1,
                levels,
                duringPartition(policy.consistency()),
                policy.consistency() instanceof Consistency.Linearizable
                        ? PacelcChoice.CONSISTENCY
                        : PacelcChoice.LATENCY);
    }

    /// At `eventual` any replica answers at once. At every other level a replica that cannot prove
    /// the level asks others, and refuses the read rather than return a weaker answer.
    private static PacelcChoice duringPartition(Consistency level) {
        return level instanceof Consistency.Eventual
                ? PacelcChoice.AVAILABILITY
                : PacelcChoice.CONSISTENCY;
    }

    /// Whether the table supports the level.
    public boolean supports(Consistency level) {
        for (Consistency offered : levels) if (offered.getClass() == level.getClass()) return true;
        return false;
    }

    /// Checks whether the table may serve a request at this level. A request is never served at a
    /// weaker level than it asked for.
    public LevelCheck checkLevel(String table, Consistency asked) {
        if (!supports(asked))
            return new LevelCheck.Unsupported(
                    "table "
                            + table
                            + " does not support reads at "
                            + asked
                            + "; use "
                            + strongestSupported(asked));
        if (policy.floor().isPresent() && !asked.isAtLeast(policy.floor().get()))
            return new LevelCheck.BelowFloor(
                    "table "
                            + table
                            + " allows no level below "
                            + policy.floor().get()
                            + ", and "
                            + asked
                            + " is not at least that; use "
                            + policy.floor().get()
                            + (policy.floor().get().equals(levels.getFirst())
                                    ? ""
                                    : " or " + levels.getFirst())
                            + ", or lower consistency_floor");
        return new LevelCheck.Allowed();
    }

    /// The strongest supported level that is not stronger than the requested one.
    private Consistency strongestSupported(Consistency asked) {
        for (Consistency offered : levels) if (asked.isAtLeast(offered)) return offered;
        return levels.getFirst();
    }

    /// Whether the replicas of every read overlap with those of every write that was acknowledged
    /// before it.
    public boolean readsMeetWrites() {
        return readOfMeetsWrites(readQuorum);
    }

    /// Whether a read that `asked` replicas answer sees every write that was acknowledged before
    /// it.
    public boolean readOfMeetsWrites(int asked) {
        return policy.has(Trait.ONE_ORDER)
                || asked + new QuorumSizes(policy).guaranteedHolders() > policy.replicas();
    }

    /// The PACELC class, such as `PC/EC`: what the table keeps during a partition, and otherwise.
    public String pacelc() {
        return "P" + duringPartition.letter() + "/E" + withoutPartition.letter();
    }
}
