package io.capstan.acceptance.damage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Tries every damage on every kind of file, and prints the manual's table. Its arguments are a
/// folder, the number of nodes, and a pattern for the cells to try, such as `TABLE FLIPPED`.
final class DamageTable {
    private DamageTable() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (var folders =
                new DamagedFolders(Path.of(arguments[0]), Integer.parseInt(arguments[1]))) {
            print("file", Stream.of(FileDamage.values()).map(damage -> damage.title).toList());
            print("---", Collections.nCopies(FileDamage.values().length, "---"));
            for (FileKind kind : FileKind.values())
                print(
                        kind.title,
                        Stream.of(FileDamage.values())
                                .map(damage ->
                                        (kind + " " + damage).matches(arguments[2])
                                                ? cell(folders, kind, damage)
                                                : "")
                                .toList());
        }
    }

    private static String cell(DamagedFolders folders, FileKind kind, FileDamage damage) {
        System.Logger log = System.getLogger("capstan.test");
        log.log(System.Logger.Level.INFO, "trying " + kind + " " + damage);
        try {
            return folders.trial(kind, damage);
        } catch (IOException | RuntimeException | AssertionError failure) {
            log.log(System.Logger.Level.ERROR, kind + " " + damage + " FAILS", failure);
            return "FAILS";
        }
    }

    private static void print(String first, List<String> cells) {
        System.out.println("| " + first + " | " + String.join(" | ", cells) + " |");
    }
}
