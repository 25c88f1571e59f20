package io.capstan.cli.check;

import io.capstan.checker.CheckOptions;
import io.capstan.checker.causal.CausalModel;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.session.SessionGuarantee;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `capstan check` that refine what a history must satisfy. An option that does not
/// apply to the workload is refused.
final class GuaranteeOptions {
    private static final String LINEARIZABLE = "linearizable";

    @Option(
            names = {"--guarantee", "--isolation"},
            paramLabel = "NAME",
            split = ",",
            description = {
                "sessions: only these guarantees (default: all four);",
                "causal: cc, ccv or cm (default: cc);",
                "set-full: linearizable (default: reads may be stale);",
                "list-append, rw-register: an isolation level (default: strict-serializable);",
                "long-fork, bank: an isolation level (default: snapshot-isolation);",
                "counter: bounds (default), eventual or linearizable;",
                "queue: at-least-once (default), exactly-once or linearizable."
            })
    private List<String> guarantees = List.of();

    @Option(
            names = "--staleness",
            paramLabel = "TIME",
            description = "bounded: the maximum staleness of a read, such as 5s (required).")
    private @Nullable String staleness;

    @Option(
            names = "--clock-error",
            paramLabel = "TIME",
            description = {
                "bounded: added to the bound (default: 0s);",
                "convergence: a write that is later by more than this replaces another."
            })
    private @Nullable String clockError;

    /// The options, or an error that names the invalid one.
    ParseResult<CheckOptions> of(HistoryWorkload workload) {
        CheckOptions standard = CheckOptions.standard();
        return wrongGuarantee(workload)
                .or(() -> misplaced(workload.label()))
                .<ParseResult<CheckOptions>>map(ParseResult.Invalid::new)
                .orElseGet(() -> times(guaranteed(workload, standard)));
    }

    /// The error in `--guarantee`, if any.
    private Optional<String> wrongGuarantee(HistoryWorkload workload) {
        return guarantees.stream()
                .filter(name -> !knows(workload, name))
                .findFirst()
                .map(name -> "--guarantee takes " + known(workload) + ", not '" + name + "'")
                .or(() ->
                        workload == HistoryWorkload.CAUSAL && guarantees.size() > 1
                                ? Optional.of(
                                        "--guarantee takes only one model for the workload"
                                                + " causal")
                                : Optional.empty());
    }

    private static boolean knows(HistoryWorkload workload, String name) {
        return switch (workload) {
            case SESSIONS -> SessionGuarantee.named(name).isPresent();
            case CAUSAL -> CausalModel.named(name).isPresent();
            case SET_FULL -> name.equals(LINEARIZABLE);
            case REGISTER, CAS_REGISTER, KV, BOUNDED, CONVERGENCE, SIBLINGS, SET -> false;
        };
    }

    private static String known(HistoryWorkload workload) {
        return switch (workload) {
            case SESSIONS -> SessionGuarantee.labels();
            case CAUSAL -> CausalModel.labels();
            case SET_FULL -> LINEARIZABLE;
            case REGISTER, CAS_REGISTER, KV, BOUNDED, CONVERGENCE, SIBLINGS, SET ->
                    "nothing for the workload " + workload.label();
        };
    }

    List<String> guarantees() {
        return guarantees;
    }

    /// The error in the options that take a time, if any.
    Optional<String> misplaced(String workload) {
        boolean bounded = workload.equals(HistoryWorkload.BOUNDED.label());
        if (bounded && staleness == null) {
            return Optional.of("the workload bounded needs --staleness, such as --staleness 5s");
        }
        if (!bounded && staleness != null) {
            return Optional.of("--staleness applies only to the workload bounded");
        }
        return clockError == null || bounded || workload.equals(HistoryWorkload.CONVERGENCE.label())
                ? Optional.empty()
                : Optional.of(
                        "--clock-error applies only to the workloads bounded and convergence");
    }

    private CheckOptions guaranteed(HistoryWorkload workload, CheckOptions standard) {
        if (guarantees.isEmpty()) {
            return standard;
        }
        EnumSet<SessionGuarantee> some = EnumSet.noneOf(SessionGuarantee.class);
        guarantees.forEach(name -> SessionGuarantee.named(name).ifPresent(some::add));
        return new CheckOptions(
                some.isEmpty() ? standard.guarantees() : some,
                CausalModel.named(guarantees.getFirst()).orElse(standard.model()),
                standard.stalenessNanos(),
                standard.clockErrorNanos(),
                workload == HistoryWorkload.SET_FULL);
    }

    private ParseResult<CheckOptions> times(CheckOptions terms) {
        return switch (nanos("--staleness", staleness)) {
            case ParseResult.Invalid<OptionalLong>(String message) ->
                    new ParseResult.Invalid<>(message);
            case ParseResult.Value<OptionalLong>(OptionalLong bound) ->
                    switch (nanos("--clock-error", clockError)) {
                        case ParseResult.Invalid<OptionalLong>(String message) ->
                                new ParseResult.Invalid<>(message);
                        case ParseResult.Value<OptionalLong>(OptionalLong error) ->
                                new ParseResult.Value<>(
                                        new CheckOptions(
                                                terms.guarantees(),
                                                terms.model(),
                                                bound.orElse(0),
                                                error,
                                                terms.linearizable()));
                    };
        };
    }

    private static ParseResult<OptionalLong> nanos(String option, @Nullable String text) {
        if (text == null) {
            return new ParseResult.Value<>(OptionalLong.empty());
        }
        return switch (Durations.parse(text)) {
            case ParseResult.Invalid<Duration>(String message) ->
                    new ParseResult.Invalid<>(option + ": " + message);
            case ParseResult.Value<Duration>(Duration duration) ->
                    new ParseResult.Value<>(OptionalLong.of(duration.toNanos()));
        };
    }
}
