package io.capstan.cli.saga;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Sagas;
import io.capstan.client.saga.SagaEvent;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Follows a saga, and prints its timeline as that grows. The saga goes on if nobody watches.
final class SagaWatcher {
    static final int COMPENSATED = 3;
    static final int NEEDS_DECISION = 4;
    static final String EXIT_CODES =
            "Exit codes: 0 done (--no-wait: accepted), 1 refused, 2 unknown, 3 compensated,%n"
                    + "4 needs a decision, 64 wrong usage.";

    private final Sagas sagas;
    private final Terminal terminal;
    private final boolean json;
    private List<SagaEvent> printed = List.of();

    SagaWatcher(Sagas sagas, Terminal terminal, boolean json) {
        this.sagas = sagas;
        this.terminal = terminal;
        this.json = json;
    }

    /// Leaves out what has happened so far.
    SagaWatcher after(SagaStatus known) {
        printed = known.timeline();
        return this;
    }

    /// Returns the exit code.
    int follow(SagaStatus saga, boolean waits) {
        if (!waits) {
            printState(saga);
            return ExitCode.OK;
        }
        if (!json) printHeading(saga);
        try {
            SagaStatus last = sagas.await(saga.id(), ChronoUnit.FOREVER.getDuration(), this::print);
            printState(last);
            return exitCode(last);
        } catch (CapstanException e) {
            terminal.err()
                    .println(
                            "capstan: the saga goes on, but its state is unknown ("
                                    + e.getMessage()
                                    + "); see: capstan saga show --wait "
                                    + saga.id());
            return ExitCode.UNKNOWN;
        }
    }

    private void printHeading(SagaStatus saga) {
        terminal.out().println("saga " + saga.id());
        terminal.out().flush();
    }

    private void print(SagaStatus saga) {
        if (json) return;
        for (SagaEvent event : saga.timeline())
            if (!printed.contains(event) && event.kind() != SagaEvent.Kind.EVENTS_LEFT_OUT)
                terminal.out().println(SagaText.line(saga, event));
        printed = saga.timeline();
        terminal.out().flush();
    }

    private void printState(SagaStatus saga) {
        if (json) terminal.out().println(SagaJson.of(saga));
        else SagaText.conclusion(saga).forEach(terminal.out()::println);
    }

    private static int exitCode(SagaStatus saga) {
        if (saga.state() == SagaState.DONE) return ExitCode.OK;
        if (saga.state().hasEnded()) return COMPENSATED;
        return saga.needsDecision() ? NEEDS_DECISION : ExitCode.UNKNOWN;
    }
}
