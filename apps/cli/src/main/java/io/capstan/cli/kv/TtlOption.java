package io.capstan.cli.kv;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.request.Expiry;
import java.time.Duration;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// How long the value of a put lives.
final class TtlOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    private Expiry expiry = Expiry.NONE;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description =
                    "The value expires after this time, such as 30s or 10m (default: the"
                            + " table's ttl, else never).")
    void ttl(String text) {
        switch (Durations.parse(text)) {
            case ParseResult.Invalid<Duration>(String message) ->
                    throw new ParameterException(mixee.commandLine(), "--ttl: " + message);
            case ParseResult.Value<Duration>(Duration ttl) -> {
                if (ttl.compareTo(Expiry.MIN_TTL) < 0)
                    throw new ParameterException(
                            mixee.commandLine(),
                            "--ttl must be at least 1ms; omit it to keep the value");
                expiry = new Expiry.After(ttl);
            }
        }
    }

    Expiry expiry() {
        return expiry;
    }
}
