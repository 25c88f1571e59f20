package io.capstan.core.policy;

import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.version.ConflictRule;
import java.util.Locale;

/// Checks the options of a table with `replication=quorum` that must be linearizable
/// ([QuorumSizes]): every read sees every write, each row has a single version, and no clock
/// decides which version that is.
final class LinearizableOptions {
    private final TablePolicy policy;
    private final QuorumPolicy quorum;
    private final String requestedOption;

    private LinearizableOptions(TablePolicy policy, QuorumPolicy quorum) {
        this.policy = policy;
        this.quorum = quorum;
        requestedOption = quorum.conditional() ? "conditional=on" : "consistency=linearizable";
    }

    /// Refuses options that contradict linearizability.
    static void check(TablePolicy policy, QuorumPolicy quorum) {
        if (new QuorumSizes(policy).supportsLinearizable())
            new LinearizableOptions(policy, quorum).check();
    }

    private void check() {
        if (quorum.sloppy())
            throw new InvalidOptionException(
                    requestedOption
                            + " needs reads that see every write, and no read sees a write that"
                            + " only a spare holds",
                    "sloppy=off");
        if (quorum.conflict() != ConflictRule.LWW)
            throw new InvalidOptionException(
                    requestedOption
                            + " keeps one version of a row, but conflict="
                            + quorum.conflict().optionValue()
                            + " keeps several",
                    "conflict=lww");
        if (!quorum.ttl().isZero())
            throw new InvalidOptionException(
                    requestedOption
                            + " does not allow a ttl: clocks would decide the"
                            + " value of a row",
                    "ttl=none");
        if (new QuorumSizes(policy).hasLocalQuorum())
            throw new InvalidOptionException(
                    requestedOption
                            + " needs quorums that overlap, and the local_majority of one region"
                            + " shares no replica with that of another",
                    "read_quorum=majority write_quorum=majority");
        int write = quorum.writeQuorum().resolve(policy.replicas());
        int read = quorum.readQuorum().resolve(policy.replicas());
        int majority = policy.replicas() / 2 + 1;
        if (quorum.conditional()) checkRegisterQuorums(read, write, majority);
        else if (write < majority)
            throw new InvalidOptionException(
                    requestedOption
                            + " needs every write on a majority of the replicas, not on "
                            + write,
                    "write_quorum=majority");
        else if (read + write <= policy.replicas())
            throw new InvalidOptionException(
                    String.format(
                            Locale.ROOT,
                            "%s needs reads that see every write (R+W>N), not R=%d W=%d N=%d",
                            requestedOption,
                            read,
                            write,
                            policy.replicas()),
                    "read_quorum=majority");
    }

    private void checkRegisterQuorums(int read, int write, int majority) {
        if (read != majority)
            throw new InvalidOptionException(
                    requestedOption
                            + " uses majorities; read_quorum cannot be "
                            + quorum.readQuorum(),
                    "read_quorum=majority");
        if (write != majority)
            throw new InvalidOptionException(
                    requestedOption
                            + " uses majorities; write_quorum cannot be "
                            + quorum.writeQuorum(),
                    "write_quorum=majority");
    }
}
