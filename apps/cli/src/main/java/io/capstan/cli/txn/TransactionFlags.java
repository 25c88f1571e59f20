package io.capstan.cli.txn;

import io.capstan.cli.common.CommitProtocolConverter;
import io.capstan.cli.common.IsolationConverter;
import io.capstan.cli.common.ServerOptions;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.Isolation;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options of a transaction on the command line.
final class TransactionFlags {
    /// A person needs time to type.
    private static final Duration STEP_BY_STEP_DEADLINE = Duration.ofMinutes(10);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    @Option(
            names = "--isolation",
            paramLabel = "LEVEL",
            converter = IsolationConverter.class,
            description = "serializable (default), snapshot or read-committed.")
    private Isolation isolation = Isolation.SERIALIZABLE;

    @Option(names = "--read-only", description = "Refuse steps that write or lock.")
    private boolean readOnly;

    @Option(
            names = "--staleness",
            paramLabel = "TIME",
            description = "Only read, as of this long ago; followers may answer.")
    private String staleness = "0s";

    @Option(
            names = "--linearizable",
            description = "Check at the end that the reads are current, even without writes.")
    private boolean linearizable;

    @Option(
            names = "--commit-wait",
            description = "Wait out the clocks' error, for external consistency.")
    private boolean commitWait;

    @Option(
            names = "--commit",
            paramLabel = "PROTOCOL",
            converter = CommitProtocolConverter.class,
            description =
                    "2pc, or 3pc, which any majority of the shards can end. Default: by votes if possible, else 2pc.")
    private @Nullable CommitProtocol protocol;

    Optional<CommitProtocol> protocol() {
        return Optional.ofNullable(protocol);
    }

    TransactionOptions options(ServerOptions server, boolean isFile) {
        Duration age =
                switch (ServerOptions.time(staleness)) {
                    case ParseResult.Value<Duration>(Duration value) -> value;
                    case ParseResult.Invalid<Duration>(String message) ->
                            throw server.usage("--staleness: " + message);
                };
        if (age.isPositive() && (linearizable || commitWait))
            throw server.usage("--staleness reads the past; omit --linearizable and --commit-wait");
        return new TransactionOptions(
                isolation,
                deadline(server, isFile),
                readOnly || isGiven("--staleness"),
                age,
                linearizable,
                commitWait);
    }

    private Duration deadline(ServerOptions server, boolean isFile) {
        if (isGiven("--deadline")) return server.requestTimeout();
        return isFile ? TransactionOptions.DEFAULT.deadline() : STEP_BY_STEP_DEADLINE;
    }

    private boolean isGiven(String option) {
        return mixee.commandLine().getParseResult().hasMatchedOption(option);
    }
}
