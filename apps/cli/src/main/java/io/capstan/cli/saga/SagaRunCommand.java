package io.capstan.cli.saga;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.job.WaitOptions;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Sagas;
import io.capstan.client.saga.InvalidSagaException;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaValue;
import io.capstan.saga.file.MalformedFileException;
import io.capstan.saga.file.SagaFile;
import io.capstan.server.port.IoErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan saga run`: checks a file and its inputs, starts the saga, and follows it.
@Command(
        name = "run",
        description =
                "Starts the saga of a YAML file. The cluster finishes it without this command.",
        mixinStandardHelpOptions = true,
        footer = {"", SagaWatcher.EXIT_CODES})
final class SagaRunCommand implements Callable<Integer> {
    private static final String STANDARD_INPUT = "-";

    /// Ends the command before anything has started.
    private static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refusal(String message) {
            super(message, null, false, false);
        }
    }

    private final Terminal terminal;

    @Parameters(paramLabel = "FILE", description = "The saga; - for standard input.")
    private String path = "";

    @Option(
            names = "--id",
            paramLabel = "ID",
            description =
                    "Names this run, such as order-17. The same command then starts it only once"
                            + " (default: a new id).")
    private @Nullable String id;

    @Option(names = "--input", paramLabel = "NAME=VALUE", description = "One input; repeatable.")
    private List<String> inputs = new ArrayList<>();

    @Option(
            names = "--input-file",
            paramLabel = "FILE",
            description = "A JSON object of inputs; - for standard input. Use it for secrets.")
    private @Nullable String inputPath;

    @Option(names = "--check", description = "Only check the file, and print its steps.")
    private boolean checkOnly;

    @Mixin private ServerOptions server = new ServerOptions();
    @Mixin private WaitOptions waiting = new WaitOptions();

    SagaRunCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Map<String, String> texts = inputTexts();
        if (path.equals(STANDARD_INPUT) && path.equals(inputPath))
            throw server.usage("FILE and --input-file cannot both be standard input");
        try {
            SagaFile file = read(path, SagaFile::parse);
            file.linesWithIdLikeNumbers().forEach(this::warnOfNumber);
            if (checkOnly && texts.isEmpty() && inputPath == null) return printSteps(file);
            SagaValue.Fields values =
                    inputPath == null
                            ? SagaValue.Fields.NONE
                            : read(inputPath, SagaFile::parseInputs);
            SagaValue.Fields input = blaming(path, () -> file.input(values, texts));
            if (checkOnly) return printSteps(file);
            return server.withClient(terminal, client -> run(client.sagas(), file, input));
        } catch (Refusal | InvalidSagaException refusal) {
            terminal.err()
                    .println(
                            "capstan saga run: "
                                    + SagaText.printable(String.valueOf(refusal.getMessage())));
            return ExitCode.FAILED;
        }
    }

    private void warnOfNumber(int line) {
        terminal.err()
                .println(
                        "warning: line "
                                + line
                                + " has a value like 12e4, which is sent as the number 120000; put a text in quotes, or write a number as 12e+4");
    }

    private Map<String, String> inputTexts() {
        Map<String, String> texts = new LinkedHashMap<>();
        for (String input : inputs) {
            String[] parts = input.split("=", 2);
            if (parts.length < 2) throw server.usage("--input takes NAME=VALUE");
            if (texts.put(parts[0], parts[1]) != null)
                throw server.usage("--input names " + parts[0] + " twice");
        }
        return texts;
    }

    private static <T> T read(String name, Function<byte[], T> parser) {
        try (InputStream in =
                name.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(Path.of(name))) {
            byte[] bytes = in.readNBytes(SagaFile.MAX_BYTES + 1);
            if (bytes.length > SagaFile.MAX_BYTES)
                throw new Refusal(name + " is larger than " + (SagaFile.MAX_BYTES >> 20) + " MiB");
            return blaming(name, () -> parser.apply(bytes));
        } catch (IOException e) {
            throw new Refusal("cannot read " + name + ": " + IoErrorText.of(e));
        }
    }

    private static <T> T blaming(String name, Supplier<T> step) {
        try {
            return step.get();
        } catch (MalformedFileException e) {
            throw refusal(name, e.line(), e);
        }
    }

    private static Refusal refusal(String name, int line, Exception cause) {
        String shown = name.equals(STANDARD_INPUT) ? "standard input" : name;
        return new Refusal(shown + ":" + line + ": " + cause.getMessage());
    }

    private int printSteps(SagaFile file) {
        if (waiting.json()) terminal.out().println(SagaJson.of(file.definition()));
        else SagaText.plan(file.definition()).forEach(terminal.out()::println);
        return ExitCode.OK;
    }

    private int run(Sagas sagas, SagaFile file, SagaValue.Fields input) {
        String chosen = id == null ? sagas.newId(file.definition()) : id;
        SagaStatus started;
        try {
            // The refusal of a start that was sent twice would only be an unknown outcome.
            sagas.check(chosen, file.definition(), input.fields());
            started = sagas.start(chosen, file.definition(), input.fields());
        } catch (CapstanException failure) {
            if (failure.isUnknown()) return unknownStart(chosen, failure);
            Optional<Integer> line = failure.refusal().flatMap(file::lineOf);
            throw line.isPresent() ? refusal(path, line.get(), failure) : failure;
        }
        return new SagaWatcher(sagas, terminal, waiting.json()).follow(started, waiting.waits());
    }

    private int unknownStart(String chosen, CapstanException failure) {
        terminal.err()
                .println(
                        "capstan saga run: "
                                + failure.getMessage()
                                + "; repeat the command with --id "
                                + chosen
                                + ", which starts the saga only if it has not started");
        return ExitCode.UNKNOWN;
    }
}
