package io.capstan.cli.bench;

import io.capstan.bench.kv.KvLoad;
import io.capstan.core.request.RequestLimits;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of `bench kv` and `bench rate` that say which rows a load uses.
final class LoadOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            description = "The size of every value (default: ${DEFAULT-VALUE}).")
    int valueBytes = 256;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Number of keys, accessed at random (default: ${DEFAULT-VALUE}).")
    int keys = 100_000;

    @Option(
            names = "--rows",
            paramLabel = "N",
            description = "Keys that each put writes (default: ${DEFAULT-VALUE}).")
    int rows = 1;

    void check() {
        check("--value-size", valueBytes, RequestLimits.MAX_VALUE_BYTES);
        check("--keys", keys, KvLoad.MAX_KEYS);
        check("--rows", rows, KvLoad.MAX_ROWS);
    }

    /// Refuses a number of the command that is not 1 to `most`.
    void check(String option, int given, int most) {
        if (given < 1 || given > most)
            throw new ParameterException(
                    mixee.commandLine(), option + " takes 1 to " + most + ", not " + given);
    }
}
