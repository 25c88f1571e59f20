package io.capstan.cli.verify;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.Address;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.verify.fuzz.PortFuzzer;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan fuzz`: sends malformed and hostile traffic to the ports of running nodes
/// (`BadFramesIT`). The caller checks whether the nodes withstand it. The command fails if a node
/// is unreachable, or does not refuse an excess with its error code.
@Command(
        name = "fuzz",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Sends malformed and hostile traffic to running nodes.")
public final class FuzzCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Option(names = "--native", required = true, paramLabel = "HOST:PORT[,..]")
    private String natives = "";

    @Option(names = "--admin", required = true, paramLabel = "HOST:PORT[,..]")
    private String admins = "";

    @Option(names = "--duration", paramLabel = "TIME")
    private String duration = "60s";

    @Option(names = "--seed", paramLabel = "N")
    private long seed = 1;

    public FuzzCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        PortFuzzer fuzzer = new PortFuzzer(addresses(natives), addresses(admins));
        terminal.out().println("seed " + seed);
        terminal.out().flush();
        fuzzer.run(seed, time());
        PrintWriter out = terminal.out();
        out.println("trick              done   answered     failed");
        fuzzer.counts()
                .forEach((fuzzCase, count) ->
                        out.println(
                                String.format(
                                        Locale.ROOT,
                                        "%-14s %8d   %8d   %8d",
                                        fuzzCase.label(),
                                        count.done(),
                                        count.answered(),
                                        count.failed())));
        fuzzer.failures().forEach(out::println);
        return fuzzer.failures().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private List<Address> addresses(String text) {
        try {
            return Address.parseAll(text);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private Duration time() {
        return switch (Durations.parse(duration)) {
            case ParseResult.Value<Duration>(Duration time) -> time;
            case ParseResult.Invalid<Duration>(String why) ->
                    throw new ParameterException(spec.commandLine(), "--duration: " + why);
        };
    }
}
