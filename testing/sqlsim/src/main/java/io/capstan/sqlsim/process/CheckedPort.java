package io.capstan.sqlsim.process;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestPort;
import io.capstan.core.request.SideStatus;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.core.wire.RequestCodec;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node's request port that looks for bytes which one side changes while the other still uses
/// them.
///
/// Some requests go on as decoded copies, as over a network, so a run cannot depend on shared
/// objects. Some other requests, and some outcomes, must still have the same encoding a while
/// later.
final class CheckedPort implements RequestPort {

    private static final double COPY_CHANCE = 0.125;
    private static final double WATCH_CHANCE = 0.125;

    /// A value is checked when this many later ones are watched.
    private static final int MAX_WATCHED = 16;

    private final RequestPort port;
    private final Randomness random;
    private final Consumer<Throwable> onFailure;
    private final ArrayDeque<Runnable> checks = new ArrayDeque<>();

    CheckedPort(RequestPort port, Randomness random, Consumer<Throwable> onFailure) {
        this.port = port;
        this.random = random;
        this.onFailure = onFailure;
    }

    @Override
    public boolean submit(Call call, Receiver receiver) {
        return port.submit(
                new Call(
                        pass(call.request()),
                        call.remainingMillis(),
                        call.seen(),
                        call.user(),
                        call.isBackground(),
                        call.isRetry()),
                (id, outcome) ->
                        receiver.answered(id, watchSometimes(outcome, OutcomeCodec.INSTANCE)));
    }

    @Override
    public @Nullable NodeOutcome tryCall(Call call) {
        NodeOutcome outcome = port.tryCall(call);
        return outcome == null ? null : watchSometimes(outcome, OutcomeCodec.INSTANCE);
    }

    private Request pass(Request request) {
        Codec<Request> codec = RequestCodec.INSTANCE;
        return random.chance(COPY_CHANCE)
                ? codec.decode(codec.encode(request))
                : watchSometimes(request, codec);
    }

    private <T> T watchSometimes(T value, Codec<T> codec) {
        if (random.chance(WATCH_CHANCE)) watch(value, codec);
        return value;
    }

    private <T> void watch(T value, Codec<T> codec) {
        Bytes before = codec.encode(value);
        checks.add(() -> {
            if (!codec.encode(value).equals(before))
                onFailure.accept(
                        Invariant.violation(
                                "bytes that passed the request port have changed: %s became %s",
                                codec.decode(before), value));
        });
        if (checks.size() > MAX_WATCHED) checks.remove().run();
    }

    @Override
    public ClusterId cluster() {
        return port.cluster();
    }

    @Override
    public HybridTime time() {
        return port.time();
    }

    @Override
    public void close(NodeId origin) {
        port.close(origin);
    }

    @Override
    public boolean isFarAhead(HybridTime time) {
        return port.isFarAhead(time);
    }

    @Override
    public SideStatus side() {
        return port.side();
    }

    @Override
    public void setSideInUse(boolean isInUse) {
        port.setSideInUse(isInUse);
    }
}
