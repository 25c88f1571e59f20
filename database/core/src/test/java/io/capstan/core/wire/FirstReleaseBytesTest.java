package io.capstan.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The golden files of the first release say what it wrote, so their bytes never change. The names
/// beside the bytes may: they follow the types of today's code.
class FirstReleaseBytesTest {
    private static final Path FILES = Path.of("../../database/core/src/test/resources/golden/0.1");
    private static final String SHA_256 =
            "ce4fb4d80398e389d6f5f2c4ff48df1c481871ccd94ab53582032356dab380b5";

    @Test
    void nobodyHasChangedThem() throws IOException, NoSuchAlgorithmException {
        List<String> bytes = new ArrayList<>();
        try (Stream<Path> files = Files.list(FILES)) {
            for (Path file : files.toList())
                for (String line : Files.readAllLines(file)) bytes.add(line.split(" ", 2)[0]);
        }
        Collections.sort(bytes);
        byte[] all = (String.join("\n", bytes) + "\n").getBytes(StandardCharsets.UTF_8);
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(all);
        assertThat(HexFormat.of().formatHex(hash)).isEqualTo(SHA_256);
    }
}
