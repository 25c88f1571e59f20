package io.capstan.server.config;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A configuration file: lines of `key = value`, each key at most once.
///
/// Empty lines are ignored, and so is everything after a `#` at the beginning of a line or after a
/// blank. A value may be in double quotes, with `""` for one quote; then it may contain `#` and
/// outer blanks. Any other line is a [ConfigError], and parsing continues with the next line.
///
/// Bound: lines of [#MAX_LINE] characters; a longer one is an error.
///
/// Law: a value printed by [#quoteIfNeeded] is read back unchanged.
public record ConfigFile(List<RawValue> given, List<ConfigError> mistakes) {
    static final int MAX_LINE = 16_384;

    private static final Pattern ENTRY = Pattern.compile("([A-Za-z0-9_.-]+)\\s*=\\s*(.*)");
    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#.*");
    private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"]++|\"\")*+)\"\\s*(?:#.*)?");
    private static final Pattern SECTION = Pattern.compile("\\[[^\\]]*\\]\\s*(?:#.*)?");

    public ConfigFile {
        given = List.copyOf(given);
        mistakes = List.copyOf(mistakes);
    }

    private static final char NO_BREAK_SPACE = '\u00a0';

    /// Decodes and reads a file. Editors on Windows put a byte-order mark before the text.
    static ConfigFile parse(String file, byte[] bytes) {
        boolean utf16 = startsWith(bytes, 0xff, 0xfe) || startsWith(bytes, 0xfe, 0xff);
        int mark = startsWith(bytes, 0xef, 0xbb, 0xbf) ? 3 : 0;
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult result =
                (utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                        .newDecoder()
                        .decode(ByteBuffer.wrap(bytes, mark, bytes.length - mark), out, true);
        String text = out.flip().toString();
        int zero = text.indexOf('\0');
        if (zero >= 0)
            return mistaken(
                    file,
                    text.substring(0, zero),
                    "a zero byte, as in UTF-16 without a byte-order mark; save the file as UTF-8");
        if (result.isError())
            return mistaken(
                    file,
                    text,
                    "not " + (utf16 ? "UTF-16" : "UTF-8") + " text; save the file as UTF-8");
        return parse(file, text);
    }

    private static boolean startsWith(byte[] bytes, int... beginning) {
        for (int i = 0; i < beginning.length; i++)
            if (i >= bytes.length || (bytes[i] & 0xff) != beginning[i]) return false;
        return true;
    }

    /// Something is wrong right after `before`, and nothing else of the file counts.
    private static ConfigFile mistaken(String file, String before, String what) {
        int line = 1 + (int) before.chars().filter(c -> c == '\n').count();
        return new ConfigFile(
                List.of(), List.of(new ConfigError(new ConfigSource.Line(file, line), what)));
    }

    /// Parses `text`; errors and sources refer to it as `file`.
    static ConfigFile parse(String file, String text) {
        Parser reading = new Parser(file);
        text.lines().forEach(reading::next);
        return new ConfigFile(reading.given, reading.mistakes);
    }

    /// The value as it is written in a file: quoted if necessary.
    public static String quoteIfNeeded(String value) {
        boolean plain =
                value.equals(value.strip())
                        && !value.startsWith("\"")
                        && !COMMENT.matcher(value).find();
        return plain ? value : "\"" + value.replace("\"", "\"\"") + "\"";
    }

    private static final class Parser {
        private final String file;
        private final List<RawValue> given = new ArrayList<>();
        private final List<ConfigError> mistakes = new ArrayList<>();
        private final Map<String, ConfigSource> first = new TreeMap<>();
        private int number;

        Parser(String file) {
            this.file = file;
        }

        void next(String raw) {
            number++;
            String line = raw.strip();
            Matcher entry = ENTRY.matcher(line);
            if (line.length() > MAX_LINE)
                wrong("the line has more than " + MAX_LINE + " characters");
            else if (hasNoBreakSpace(line))
                wrong("a no-break space, which looks like a blank; type a blank, or use quotes");
            else if (entry.matches()) entry(entry.group(1), entry.group(2));
            else if (SECTION.matcher(line).matches())
                wrong("sections are not supported; write the full key, as in raft.leases = off");
            else if (!line.isEmpty() && !line.startsWith("#"))
                wrong("'" + line + "' does not have the form key = value");
        }

        /// From a page or a word processor; in quotes and comments it may stay.
        private static boolean hasNoBreakSpace(String line) {
            return line.indexOf(NO_BREAK_SPACE) >= 0
                    && line.indexOf('"') < 0
                    && !line.startsWith("#");
        }

        private void entry(String key, String rest) {
            Matcher quoted = QUOTED.matcher(rest);
            if (quoted.matches()) keep(key, quoted.group(1).replace("\"\"", "\""));
            else if (rest.startsWith("\""))
                wrong(key + ": the value begins with a quote but does not end with one");
            else keep(key, COMMENT.matcher(rest).replaceFirst("").strip());
        }

        private void keep(String key, String value) {
            ConfigSource here = here();
            ConfigSource before = first.putIfAbsent(key, here);
            if (before == null) given.add(new RawValue(key, value, here));
            else wrong(key + " is already set by " + before);
        }

        private void wrong(String what) {
            mistakes.add(new ConfigError(here(), what));
        }

        private ConfigSource here() {
            return new ConfigSource.Line(file, number);
        }
    }
}
