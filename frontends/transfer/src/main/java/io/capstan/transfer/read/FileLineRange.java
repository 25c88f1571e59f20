package io.capstan.transfer.read;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Lines of a file, both ends included, from 1.
public record FileLineRange(long first, long last) {
    static final FileLineRange ALL = new FileLineRange(1, Long.MAX_VALUE);

    private static final Pattern TEXT = Pattern.compile("([1-9][0-9]{0,17})?-([1-9][0-9]{0,17})?");

    /// `3-`, `3-120` or `-120`; empty for anything else.
    public static Optional<FileLineRange> parse(String text) {
        Matcher ends = TEXT.matcher(text);
        if (!ends.matches()) return Optional.empty();
        long first = ends.group(1) == null ? ALL.first : Long.parseLong(ends.group(1));
        long last = ends.group(2) == null ? ALL.last : Long.parseLong(ends.group(2));
        return first <= last ? Optional.of(new FileLineRange(first, last)) : Optional.empty();
    }
}
