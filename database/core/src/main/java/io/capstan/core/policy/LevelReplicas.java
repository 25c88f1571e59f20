package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;

/// Describes, for people, which replicas may answer a read at each level.
public final class LevelReplicas {
    private LevelReplicas() {}

    /// The replicas that answer a read at this level on such a table, in words, or `refused`.
    public static String describe(Guarantees table, Consistency level) {
        if (!table.supports(level)) return "refused";
        return table.rules().readers(level);
    }

    static String describeLog(Consistency level) {
        String session =
                "any replica past the token's position, or with a closed timestamp at or past"
                        + " the token's time";
        return switch (level) {
            case Consistency.Linearizable unused ->
                    "the leader under its lease, or any replica after the leader has confirmed its"
                            + " position to it";
            case Consistency.Bounded unused ->
                    "any replica that has closed a timestamp at or past now − d";
            case Consistency.Causal unused -> session;
            case Consistency.ReadYourWrites unused -> session;
            case Consistency.MonotonicReads unused -> session;
            case Consistency.Eventual unused -> "any replica";
        };
    }

    static String describeQuorum(Consistency level) {
        String session = "replicas that together hold what the token names";
        return switch (level) {
            case Consistency.Linearizable unused ->
                    "as many replicas as a write needs, once they hold the result";
            case Consistency.Bounded unused ->
                    "replicas that together hold all that was acknowledged up to now − d";
            case Consistency.Causal unused ->
                    "replicas that together hold what the token names, and all that was written up"
                            + " to the token's time";
            case Consistency.ReadYourWrites unused -> session;
            case Consistency.MonotonicReads unused -> session;
            case Consistency.Eventual unused ->
                    "as many replicas as `read_quorum` or the request says";
        };
    }
}
