package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.core.consistency.Consistency;
import io.capstan.kafka.group.OffsetSteps;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Suspect;
import io.capstan.kafka.transaction.Participant;
import io.capstan.kafka.transaction.TransactionSteps;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Aborts the [Suspect]s that no coordinator knows. Only a consumer that waits for one reports it,
/// so idle topics cost nothing.
///
/// A coordinator knows a transaction from before its first batch until after its last marker. So
/// one that was open in a slot, and is unknown afterwards, has its marker or will never get it.
public final class Orphans {
    /// Further suspects are reported again after this round.
    private static final int MAX_SUSPECTS = 4_096;

    private static final Duration GATHERING = Duration.ofSeconds(2);

    private record Report(Participant place, Suspect suspect) {}

    private record Identity(long producerId, long transaction) {
        static Identity of(Marker marker) {
            return new Identity(marker.producer().id(), marker.transaction());
        }
    }

    private final GatewayLoop loop;
    private final Coordinators coordinators;
    private final Topics topics;
    private final Map<Report, Supplier<Promise<?>>> aborts = new LinkedHashMap<>();
    private boolean isRunning;

    Orphans(GatewayLoop loop, Coordinators coordinators, Topics topics) {
        this.loop = loop;
        this.coordinators = coordinators;
        this.topics = topics;
    }

    public void report(Topic topic, int partition, Suspect suspect) {
        add(
                new Report(new Participant(topic.definition().name(), partition), suspect),
                () ->
                        topics.run(
                                topic,
                                topic.place(partition, Optional.empty()),
                                new LogSteps.AbortOrphan(topic.incarnation(), suspect)));
    }

    public void report(String group, Suspect suspect) {
        add(
                new Report(Participant.group(group), suspect),
                () ->
                        Promise.until(() ->
                                coordinators.run(
                                        group, new OffsetSteps.AbortOrphan(group, suspect))));
    }

    private void add(Report report, Supplier<Promise<?>> abort) {
        if (aborts.size() < MAX_SUSPECTS) aborts.putIfAbsent(report, abort);
        if (isRunning) return;
        isRunning = true;
        // The pause gathers reports, and keeps a long transaction from causing many rounds.
        Failures.detach(
                loop.pause(GATHERING)
                        .then(_ -> examine().map(_ -> true))
                        .always(() -> isRunning = false),
                loop);
    }

    private Promise<?> examine() {
        var reported = new LinkedHashMap<>(aborts);
        aborts.clear();
        Set<Identity> known = new LinkedHashSet<>();
        return coordinators
                .list(
                        Consistency.LINEARIZABLE,
                        TransactionSteps.ListUnfinished::new,
                        TransactionSteps.Unfinished::id,
                        page -> {
                            page.forEach(each -> known.add(Identity.of(each.marker())));
                            return Promise.done();
                        })
                .then(_ -> {
                    reported.keySet()
                            .removeIf(each -> known.contains(Identity.of(each.suspect.abort())));
                    return Promise.all(
                            List.copyOf(reported.values()), abort -> abort.get().map(_ -> true));
                });
    }
}
