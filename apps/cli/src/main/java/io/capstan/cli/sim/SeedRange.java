package io.capstan.cli.sim;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/// The value of `--seeds`, with both ends.
record SeedRange(long from, long to) {
    private static final Pattern SEEDS = Pattern.compile("([0-9]{1,15})(?:\\.\\.([0-9]{1,15}))?");

    static SeedRange parse(String seeds, CommandLine command) {
        Matcher range = SEEDS.matcher(seeds);
        if (!range.matches())
            throw new ParameterException(command, "--seeds takes A..B, not '" + seeds + "'");
        long from = Long.parseLong(range.group(1));
        long to = range.group(2) == null ? from : Long.parseLong(range.group(2));
        if (from > to)
            throw new ParameterException(command, "--seeds " + seeds + " is an empty range");
        return new SeedRange(from, to);
    }
}
