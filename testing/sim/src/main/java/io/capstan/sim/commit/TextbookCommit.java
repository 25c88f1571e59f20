package io.capstan.sim.commit;

import static io.capstan.sim.commit.Sites.COORDINATOR;
import static io.capstan.sim.commit.Sites.SHARDS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/// Two-phase commit with cooperative termination, and Skeen's three-phase commit.
///
/// A shard in doubt asks all sites for their states, and takes those that do not answer for dead.
/// The shards do so in the order of their names, which elects the first one that is alive.
///
/// | it finds | two phases | three phases |
/// | --- | --- | --- |
/// | an outcome, or a shard that has not voted | follows it, or aborts | the same |
/// | a pre-commit | | has all pre-commit, and commits |
/// | only votes | waits: the coordinator may have committed | aborts: nobody alive can have committed |
///
/// The last cell is wrong in a partition, where a silent site is not dead.
final class TextbookCommit {
    /// Longer than any answer takes.
    private static final long ANSWER_MILLIS = 100;

    private static final long PATIENCE_MILLIS = 1_000;

    private final Sites sites;
    private final boolean hasThreePhases;

    TextbookCommit(Sites sites, boolean hasThreePhases) {
        this.sites = sites;
        this.hasThreePhases = hasThreePhases;
    }

    void start() {
        ask(
                COORDINATOR,
                SHARDS,
                this::vote,
                votes -> {
                    if (Collections.frequency(votes, SiteState.VOTED) < SHARDS.size())
                        decide(COORDINATOR, SiteState.ABORTED);
                    else if (hasThreePhases) preCommit(COORDINATOR);
                    else decide(COORDINATOR, SiteState.COMMITTED);
                });
    }

    private void vote(int shard) {
        sites.enter(shard, SiteState.VOTED);
        sites.after(shard, shard * PATIENCE_MILLIS, () -> terminate(shard));
    }

    private void preCommit(int leader) {
        sites.enter(leader, SiteState.PRE_COMMITTED);
        ask(
                leader,
                SHARDS,
                shard -> sites.enter(shard, SiteState.PRE_COMMITTED),
                _ -> decide(leader, SiteState.COMMITTED));
    }

    private void decide(int leader, SiteState outcome) {
        sites.enter(leader, outcome);
        for (int shard : SHARDS) sites.send(leader, shard, () -> sites.enter(shard, outcome));
    }

    private void terminate(int shard) {
        if (sites.state(shard).isFinal()) return;
        sites.after(shard, SHARDS.size() * PATIENCE_MILLIS, () -> terminate(shard));
        ask(
                shard,
                Sites.ALL,
                this::abortUnlessVoted,
                found -> {
                    if (found.contains(SiteState.ABORTED)) decide(shard, SiteState.ABORTED);
                    else if (found.contains(SiteState.COMMITTED))
                        decide(shard, SiteState.COMMITTED);
                    else if (found.contains(SiteState.PRE_COMMITTED)) preCommit(shard);
                    else if (hasThreePhases) decide(shard, SiteState.ABORTED);
                });
    }

    private void abortUnlessVoted(int site) {
        if (sites.state(site) == SiteState.WORKING) sites.enter(site, SiteState.ABORTED);
    }

    /// Has each site take the step and answer with its state. `then` gets all answers, or those
    /// that came in time.
    private void ask(
            int asker, List<Integer> asked, IntConsumer step, Consumer<List<SiteState>> then) {
        List<SiteState> answers = new ArrayList<>();
        for (int site : asked)
            sites.send(
                    asker,
                    site,
                    () -> {
                        step.accept(site);
                        SiteState state = sites.state(site);
                        sites.send(
                                site,
                                asker,
                                () -> {
                                    answers.add(state);
                                    if (answers.size() == asked.size()) then.accept(answers);
                                });
                    });
        sites.after(
                asker,
                ANSWER_MILLIS,
                () -> {
                    if (answers.size() < asked.size()) then.accept(answers);
                });
    }
}
