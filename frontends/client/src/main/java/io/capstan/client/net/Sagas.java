package io.capstan.client.net;

import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.wire.SagaCall;
import io.capstan.client.saga.wire.SagaCodecs;
import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.request.Result;
import io.capstan.core.request.ServiceCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Starts, follows and controls sagas. The cluster runs them, also when this client has gone.
///
/// A user has only its own sagas here, unless it administers all tables. Every method waits for the
/// cluster's answer, and fails with a [CapstanException].
public final class Sagas {
    /// The pause between two looks at a saga grows from the first to the second.
    private static final Duration FIRST_PAUSE = Duration.ofMillis(10);

    private static final Duration LONGEST_PAUSE = Duration.ofMillis(250);

    /// A wait fails once the cluster has not answered for so long.
    private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

    private final CapstanClient client;
    private volatile boolean isSupported;

    Sagas(CapstanClient client) {
        this.client = client;
    }

    /// An id that no other saga has: the name, and a random part.
    public String newId(SagaDefinition definition) {
        return definition.name() + "-" + HexFormat.of().toHexDigits(client.runtime().randomLong());
    }

    /// Starts a saga, and returns once it is stored. The same call can be repeated, as after an
    /// unknown outcome: it returns the saga that it has started before. If the id belongs to
    /// another saga, it is refused with `CAP-2002`.
    ///
    /// @param id up to 128 letters, digits and `._:-`, such as the number of an order
    /// @param input values that [SagaValue#of] converts
    public SagaStatus start(String id, SagaDefinition definition, Map<String, ?> input) {
        return one(new SagaCall.Start(id, definition, SagaValue.fields(input)));
    }

    /// Throws what [#start] would about the steps and the input, such as an unknown table or a host
    /// that is not allowed. It starts nothing.
    public void check(String id, SagaDefinition definition, Map<String, ?> input) {
        call(new SagaCall.Check(new SagaCall.Start(id, definition, SagaValue.fields(input))));
    }

    /// Waits until the saga has ended or [needs a decision][SagaStatus#needsDecision], but not
    /// longer than `timeout` or until the thread is interrupted. Returns its latest status in any
    /// case.
    public SagaStatus await(String id, Duration timeout) {
        return await(id, timeout, status -> {});
    }

    /// Like above; tells `progress` the first status, and each one that has changed.
    public SagaStatus await(String id, Duration timeout, Consumer<SagaStatus> progress) {
        long startNanos = client.runtime().monotonicNanos();
        long answeredNanos = startNanos;
        Optional<SagaStatus> latest = Optional.empty();
        for (Duration pause = FIRST_PAUSE; ; pause = longer(pause)) {
            boolean isLast =
                    hasPassed(timeout, startNanos) || Thread.currentThread().isInterrupted();
            Optional<SagaStatus> now = tryGet(id, isLast || hasPassed(MAX_SILENCE, answeredNanos));
            if (now.isPresent()) {
                answeredNanos = client.runtime().monotonicNanos();
                if (!now.equals(latest)) progress.accept(now.get());
                latest = now;
                if (isLast || now.get().state().hasEnded() || now.get().needsDecision())
                    return now.get();
            }
            client.runtime().sleep(pause);
        }
    }

    private Optional<SagaStatus> tryGet(String id, boolean isLastAttempt) {
        try {
            return Optional.of(get(id));
        } catch (CapstanException failure) {
            boolean mayPass =
                    failure.code().filter(code -> code.retry() != ErrorCode.Retry.SAFE).isEmpty();
            if (isLastAttempt || !mayPass) throw failure;
            return Optional.empty();
        }
    }

    private static Duration longer(Duration pause) {
        return Collections.min(List.of(pause.multipliedBy(2), LONGEST_PAUSE));
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return Duration.ofNanos(client.runtime().monotonicNanos() - sinceNanos).compareTo(time)
                >= 0;
    }

    /// The saga with its results and timeline; an unknown one is refused with `CAP-2001`.
    public SagaStatus get(String id) {
        return one(new SagaCall.Find(id));
    }

    /// The [summaries][SagaStatus#summary] of up to `limit` sagas, the newest first.
    public List<SagaStatus> list(int limit) {
        return list(false, limit);
    }

    /// Like [#list], without those that have ended.
    public List<SagaStatus> listUnfinished(int limit) {
        return list(true, limit);
    }

    private List<SagaStatus> list(boolean unfinishedOnly, int limit) {
        List<SagaStatus> found = new ArrayList<>();
        Bytes after = Bytes.EMPTY;
        while (found.size() < limit) {
            Result.Rows page =
                    call(new SagaCall.ListPage(unfinishedOnly, after, limit - found.size()));
            page.rows().forEach(row -> found.add(SagaCodecs.STATUS.decode(row.value())));
            after = page.continuation();
            if (after.isEmpty()) break;
        }
        return List.copyOf(found);
    }

    /// Continues a paused saga, and tries at once what waits for its next attempt.
    public SagaStatus resume(String id) {
        return one(new SagaCall.Resume(id, false));
    }

    /// Like [#resume], but what needs a decision counts as done, because a person has seen to it.
    public SagaStatus skip(String id) {
        return one(new SagaCall.Resume(id, true));
    }

    /// Makes the saga undo its steps. Refused with `CAP-2004` if it is done, or its pivot may have
    /// taken effect.
    public SagaStatus compensate(String id) {
        return one(new SagaCall.Compensate(id, false));
    }

    /// Like [#compensate], where the caller vouches that a pivot which gets no answer has not taken
    /// effect, or has undone what a saga did after the backup from which it was restored.
    public SagaStatus forceCompensation(String id) {
        return one(new SagaCall.Compensate(id, true));
    }

    private SagaStatus one(SagaCall call) {
        return SagaCodecs.STATUS.decode(call(call).rows().getFirst().value());
    }

    private Result.Rows call(SagaCall call) {
        Bytes body = SagaCall.CODEC.encode(call);
        if (body.length() > RequestLimits.MAX_VALUE_BYTES)
            throw CapstanException.refused(
                    ErrorCode.VALUE_TOO_LARGE,
                    "the saga and its input have "
                            + body.length()
                            + " bytes, which is too much; keep large values in a table");
        if (!isSupported) new FeatureCheck(client, Feature.SAGAS).require("a saga");
        isSupported = true;
        return new ClusterAdministration(client).call(ServiceCall.Service.SAGAS, body);
    }
}
