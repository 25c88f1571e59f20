package io.capstan.checker.io;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/// The first bytes of an input: names what is no history, and says how to make it one.
final class FormatSniffer {
    /// Bytes inspected.
    static final int LENGTH = 4096;

    /// A line of Jepsen's `history.txt` or of its log: process, type and function between tabs.
    private static final Pattern TEXT_LOG =
            Pattern.compile("\\A[^\\n{\\[(]*\\t:(invoke|ok|fail|info)[ \\t]");

    private static final String UTF_16 =
            "the input is UTF-16 text; convert it: iconv -f UTF-16 -t UTF-8 FILE | capstan check -"
                    + " ...";

    private final byte[] bytes;

    FormatSniffer(byte[] bytes) {
        this.bytes = bytes;
    }

    /// Why the input cannot be a history, if its first bytes show that.
    Optional<String> unsupportedFormat() {
        if (startsWith(0x1f, 0x8b)) {
            return Optional.of(compressed("gzip", "gunzip -c FILE | capstan check - ..."));
        }
        if (startsWith(0x28, 0xb5, 0x2f, 0xfd)) {
            return Optional.of(compressed("zstd", "zstd -dc FILE | capstan check - ..."));
        }
        if (startsWith('P', 'K', 3, 4)) {
            return Optional.of(compressed("zip", "unzip -p FILE | capstan check - ..."));
        }
        if (startsWith(0xff, 0xfe) || startsWith(0xfe, 0xff)) {
            return Optional.of(UTF_16);
        }
        if (bytes.length > 1 && (bytes[0] == 0) != (bytes[1] == 0)) {
            return Optional.of(UTF_16); // without a byte-order mark
        }
        if (startsWith('J', 'E', 'P', 'S', 'E', 'N')) {
            return Optional.of("the input is Jepsen's binary store; use its history.edn");
        }
        if (TEXT_LOG.matcher(new String(bytes, StandardCharsets.UTF_8)).find()) {
            return Optional.of(
                    "the input is an operation log as text; use Jepsen's history.edn, or"
                            + " operation maps in EDN or JSON");
        }
        return Optional.empty();
    }

    /// The length of the byte-order mark that some editors put before UTF-8 text.
    int byteOrderMarkLength() {
        return startsWith(0xef, 0xbb, 0xbf) ? 3 : 0;
    }

    HistoryFormat format() {
        int mark = byteOrderMarkLength();
        return HistoryFormat.of(
                new String(bytes, mark, bytes.length - mark, StandardCharsets.UTF_8));
    }

    private static String compressed(String how, String command) {
        return "the input is compressed with " + how + "; decompress it: " + command;
    }

    private boolean startsWith(int... prefix) {
        if (bytes.length < prefix.length) {
            return false;
        }
        for (int i = 0; i < prefix.length; i++) {
            if ((bytes[i] & 0xff) != prefix[i]) {
                return false;
            }
        }
        return true;
    }
}
