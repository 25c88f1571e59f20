package io.capstan.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The arguments of this process, read as UTF-8 whatever the locale is.
///
/// The JVM decodes arguments by the locale and replaces each byte that it does not know by U+FFFD,
/// so that two different keys can become the same one. The launcher chooses a locale with UTF-8.
/// Where the system has none, or an argument is not UTF-8 itself, Linux still has the bytes.
final class ProcessArguments {
    private static final Path BYTES = Path.of("/proc/self/cmdline");
    private static final String REPLACED = "\ufffd";

    private ProcessArguments() {}

    /// An argument that no one can read as text.
    static final class NotUtf8 extends Exception {
        private static final long serialVersionUID = 1L;

        NotUtf8(String argument) {
            super(
                    "the argument '"
                            + argument
                            + "' is not UTF-8 text; set the terminal or the script to UTF-8",
                    null,
                    false,
                    false);
        }
    }

    /// `decoded`: what the JVM gives to `main`.
    static String[] read(String... decoded) throws NotUtf8 {
        return read(BYTES, decoded);
    }

    /// `bytes`: the file with the whole command line, each argument followed by a zero byte.
    static String[] read(Path bytes, String... decoded) throws NotUtf8 {
        List<byte[]> raw = List.of();
        String[] read = decoded.clone();
        for (int i = 0; i < read.length; i++) {
            if (!read[i].contains(REPLACED)) continue;
            if (raw.isEmpty()) raw = arguments(bytes);
            int place = raw.size() - read.length + i;
            if (place < 0) throw new NotUtf8(read[i]);
            read[i] = text(raw.get(place), read[i]);
        }
        return read;
    }

    private static String text(byte[] raw, String decoded) throws NotUtf8 {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(raw)).toString();
        } catch (CharacterCodingException e) {
            throw new NotUtf8(decoded);
        }
    }

    /// Empty if the system does not have them.
    private static List<byte[]> arguments(Path file) {
        try {
            byte[] all = Files.readAllBytes(file);
            List<byte[]> arguments = new ArrayList<>();
            int from = 0;
            for (int i = 0; i < all.length; i++) {
                if (all[i] != 0) continue;
                arguments.add(Arrays.copyOfRange(all, from, i));
                from = i + 1;
            }
            return arguments;
        } catch (IOException e) {
            return List.of();
        }
    }
}
