package io.capstan.cli.doctor;

import io.capstan.cli.status.AdminClient;
import io.capstan.client.net.Address;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Reads a node's wall clock from the `Date` header of its HTTP responses. The header has whole
/// seconds, so this class sends requests until the second changes. The node's clock showed the new
/// second between the last two responses, which gives the offset to within half of the time between
/// them: a few milliseconds.
final class PeerClockReader {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// A slow response, as the first one often is, gives a larger error. Then later changes are
    /// awaited too, for at most [#MAX_SAMPLING].
    private static final Duration WANTED_ERROR = Duration.ofMillis(50);

    private static final Duration MAX_SAMPLING = Duration.ofMillis(3_300);

    private static final long PAUSE_NANOS = 2_000_000;

    private final AdminClient pages;

    PeerClockReader(AdminClient pages) {
        this.pages = pages;
    }

    /// How far the node's clock is ahead of this machine's, plus or minus `error`, and the shortest
    /// round trip.
    record Reading(Duration ahead, Duration error, Duration roundTrip) {}

    /// One response: when it was requested and received, and the second that the node's clock
    /// showed in between.
    private record Sample(Instant asked, Instant answered, Duration roundTrip, Instant second) {}

    /// Empty if the node does not answer, or sends no date. `admin`: HOST:PORT.
    Optional<Reading> read(String admin) throws InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(pages.uri(Address.parse(admin), "/livez"))
                        .timeout(TIMEOUT)
                        .build();
        long until = System.nanoTime() + MAX_SAMPLING.toNanos();
        Optional<Sample> before = ask(request);
        Duration shortest = TIMEOUT;
        Reading best = null;
        while (before.isPresent() && System.nanoTime() < until) {
            LockSupport.parkNanos(PAUSE_NANOS);
            Optional<Sample> now = ask(request);
            if (now.isEmpty()) break;
            Duration took = now.get().roundTrip();
            if (took.compareTo(shortest) < 0) shortest = took;
            if (now.get().second().isAfter(before.get().second())) {
                Reading next = reading(before.get(), now.get(), shortest);
                if (best == null || next.error().compareTo(best.error()) < 0) best = next;
                if (best.error().compareTo(WANTED_ERROR) <= 0) break;
            }
            before = now;
        }
        return Optional.ofNullable(best);
    }

    private static Reading reading(Sample before, Sample now, Duration shortest) {
        Duration half = Duration.between(before.asked(), now.answered()).dividedBy(2);
        Instant here = before.asked().plus(half);
        return new Reading(Duration.between(here, now.second()), half, shortest);
    }

    private Optional<Sample> ask(HttpRequest request) throws InterruptedException {
        Instant asked = Instant.now();
        long began = System.nanoTime();
        try {
            HttpResponse<Void> answer =
                    pages.http().send(request, HttpResponse.BodyHandlers.discarding());
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            Instant answered = Instant.now();
            return answer.headers()
                    .firstValue("Date")
                    .map(date -> ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME))
                    .map(date -> new Sample(asked, answered, took, date.toInstant()));
        } catch (IOException | DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
