package io.capstan.sql.session;

import io.capstan.core.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/// A database of release 0.5, which has run `definitions.sql` in one session. `stored.txt` has the
/// keys and values that it wrote.
public final class EarlierCatalog {
    private static final Path STORED =
            Path.of(
                    "../../sql/engine/src/test/resources/io/capstan/sql/session/release-0.5/stored.txt");

    private EarlierCatalog() {}

    public static void loadInto(TestDatabase database) throws IOException {
        for (String line : Files.readAllLines(STORED)) {
            String[] hex = line.split(" ", 2);
            database.store().put("sql.capstan", bytes(hex[0]), bytes(hex[1]), null);
        }
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }
}
