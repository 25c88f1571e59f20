package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.store.Coordinators;
import io.capstan.kafka.store.Failures;
import io.capstan.kafka.store.KafkaNode;
import io.capstan.kafka.store.TopicDefinition;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.access.Users;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.serving.cluster.NodeBusy;
import io.capstan.serving.session.User;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The other end of one connection: who it is, what it may do, and what it waits for.
final class Client {
    /// A call with a longer timeout is given this one.
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);
    private static final Duration BUSY_PAUSE = Duration.ofMillis(10);

    final KafkaNode shared;
    final RemoteClient remote;
    private final Users users;
    private @Nullable User user;
    private Runnable interrupt = () -> {};
    private boolean isLeaving;

    /// Ends when the batches of all earlier `Produce` calls have their places in the [Appender].
    Promise<Nothing> queued = Promise.done();

    /// The cluster has failed to append a batch. Later ones would come before its retry, so the
    /// connection ends.
    boolean hasFailedBatch;

    /// Whether the cluster has failed a part of some call since the last answer.
    private boolean wasRefused;

    Client(KafkaNode shared, RemoteClient remote) {
        this.shared = shared;
        this.remote = remote;
        users = shared.node().users();
        user = remote.certifiedUser().orElse(null);
    }

    boolean isLoggedIn() {
        return user != null;
    }

    void become(User proved) {
        user = proved;
    }

    User user() {
        return Objects.requireNonNull(user);
    }

    private void require(Grant needed, Code code) {
        Optional<String> denial =
                users.isSecure() ? users.denial(user(), remote, needed) : Optional.empty();
        if (denial.isPresent()) throw code.because(denial.get());
    }

    /// No grant can name an invalid topic, and none exists.
    void requireOnTopic(Privilege privilege, String topic) {
        if (TopicDefinition.isValidName(topic))
            require(
                    Grant.on(privilege, TopicDefinition.grantName(topic)),
                    Code.TOPIC_AUTHORIZATION_FAILED);
    }

    /// Unlike the checks that reject, it records no denial.
    boolean hasOnTopic(Privilege privilege, String topic) {
        return !users.isSecure()
                || users.permissions(user())
                        .include(Grant.on(privilege, TopicDefinition.grantName(topic)));
    }

    /// Any privilege shows a topic.
    boolean sees(String topic) {
        return Stream.of(Privilege.values()).anyMatch(privilege -> hasOnTopic(privilege, topic));
    }

    void requireSees(String topic) {
        if (!sees(topic)) requireOnTopic(Privilege.READ, topic);
    }

    private static Grant onGroup(String group) {
        return new Grant(
                Privilege.READ,
                TopicDefinition.grantName(TopicDefinition.GROUPS),
                Bytes.utf8(group));
    }

    boolean seesGroup(String group) {
        return !users.isSecure() || users.permissions(user()).include(onGroup(group));
    }

    void requireGroup(String group) {
        Code.INVALID_GROUP_ID.unless(Coordinators.isValidName(group));
        require(onGroup(group), Code.GROUP_AUTHORIZATION_FAILED);
    }

    void requireTransactionalId(String id) {
        Code.INVALID_REQUEST.unless(!id.isEmpty() && Coordinators.isValidName(id));
        require(
                new Grant(
                        Privilege.WRITE,
                        TopicDefinition.grantName(TopicDefinition.TRANSACTIONS),
                        Bytes.utf8(id)),
                Code.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }

    /// Gives the result, or what `otherwise` makes of the error. After `retry`, the client tries
    /// again.
    <T> Promise<T> attempt(
            Supplier<Promise<T>> work, Code retry, Function<Rejection, T> otherwise) {
        return Promise.from(work)
                .recover(
                        RuntimeException.class,
                        why -> {
                            Rejection rejection = Failures.rejection(why, retry);
                            wasRefused |= !(why instanceof Rejection);
                            // Most answers have no place for the reason.
                            if (rejection.code() == Code.UNKNOWN_SERVER_ERROR)
                                shared.warnings()
                                        .warn(
                                                "failed",
                                                "a call of Kafka has failed: "
                                                        + rejection.getMessage());
                            return Promise.of(otherwise.apply(rejection));
                        });
    }

    /// The same for a group or a transactional id. The client then looks for another coordinator.
    <T> Promise<T> coordinate(Supplier<Promise<T>> work, Function<Code, T> otherwise) {
        return attempt(
                work,
                Code.COORDINATOR_NOT_AVAILABLE,
                rejection -> otherwise.apply(rejection.code()));
    }

    /// Computes off the event loop, and waits while too much other work does.
    <T> Promise<T> offload(Supplier<T> work) {
        GatewayLoop loop = shared.node().loop();
        return Promise.repeat(() ->
                loop.offload(work)
                        .map(Optional::of)
                        .recover(
                                NodeBusy.class,
                                busy ->
                                        isLeaving
                                                ? Promise.failed(busy)
                                                : loop.pause(BUSY_PAUSE)
                                                        .map(_ -> Optional.empty())));
    }

    /// The moment at which a call with this timeout gives up.
    long deadlineNanos(int timeoutMillis) {
        return shared.node().loop().monotonicNanos()
                + Duration.ofMillis(Math.min(timeoutMillis, MAX_TIMEOUT.toMillis())).toNanos();
    }

    /// Repeats work that fails for the moment. Admin clients do not repeat a call after
    /// `REQUEST_TIMED_OUT`, and allow more time than one request to the cluster has.
    <T> Promise<T> persist(long deadlineNanos, Supplier<Promise<T>> work) {
        GatewayLoop loop = shared.node().loop();
        return Promise.repeat(() ->
                Promise.from(work)
                        .map(Optional::of)
                        .recover(
                                RuntimeException.class,
                                why -> {
                                    Code code =
                                            Failures.rejection(why, Code.REQUEST_TIMED_OUT).code();
                                    if (code != Code.REQUEST_TIMED_OUT
                                            || isLeaving
                                            || deadlineNanos - loop.monotonicNanos() <= 0)
                                        throw why;
                                    return loop.pause(RETRY_PAUSE).map(_ -> Optional.empty());
                                }));
    }

    GatewayNode.Ending takeEnding() {
        GatewayNode.Ending ending =
                wasRefused ? GatewayNode.Ending.REFUSED : GatewayNode.Ending.DONE;
        wasRefused = false;
        return ending;
    }

    /// Waits until it is woken, and tells whether that was so. `listen` gets what wakes it, and
    /// gives what ends the listening.
    Promise<Boolean> await(Duration limit, UnaryOperator<Runnable> listen) {
        if (isLeaving) return Promise.of(false);
        Promise<Boolean> isWoken = new Promise<>();
        interrupt = () -> isWoken.complete(false);
        Runnable cancelTimer = shared.node().loop().schedule(limit, interrupt);
        // In a later task, so that all that has woken it in one turn counts.
        Runnable stopListening =
                listen.apply(() -> shared.node().loop().execute(() -> isWoken.complete(true)));
        return isWoken.always(cancelTimer).always(stopListening);
    }

    /// No call waits any longer.
    void leave() {
        isLeaving = true;
        interrupt.run();
    }
}
