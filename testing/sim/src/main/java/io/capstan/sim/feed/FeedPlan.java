package io.capstan.sim.feed;

import io.capstan.core.transaction.Isolation;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.swarm.TransactionPlan;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;

/// The workload `feeds` ([FeedLoad]).
public record FeedPlan() implements ExternalWorkload {
    public static final String NAME = "feeds";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        FEED_RESUMED,
        FEED_RESUMED_IN_ITS_SCAN,
        FEED_STARTED_IN_THE_PAST,
        FEED_FELL_BEHIND,
        FEED_DELIVERED_AN_UNKNOWN_WRITE,
        FEED_PASSED_AN_EXPIRED_ROW
    }

    /// Those of transactions: one hashed and one ordered, at times with a short `version_age`.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        return new TransactionPlan(
                        List.of(), Isolation.SERIALIZABLE, TransactionPlan.Commits.TWO_PHASE)
                .tables(drawn);
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(Mark.values());
    }

    @Override
    public ClientLoad newLoad(Run run) {
        return new FeedLoad(run);
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }
}
