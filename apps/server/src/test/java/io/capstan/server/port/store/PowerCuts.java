package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.condition.OS;

/// Runs a program under `sync-journal.c`, and computes what a power cut could leave of its store
/// before each sync, link, renaming and deletion.
///
/// The folder has its present names, or those of its last sync. A table file has only its synced
/// bytes. The other files, which refer to table files, keep none, half or all of their later bytes.
record PowerCuts(Path journal) {
    /// `first` has its first bytes in hexadecimal.
    record StoredFile(String name, String inode, int bytes, String first) {}

    /// `promised` is the last number that the program has given to [#promise] by then.
    record Cut(String step, List<StoredFile> files, long promised) {}

    /// The program says that everything up to this number is durable.
    static void promise(long number) {
        try {
            Files.writeString(
                    Path.of(System.getenv("JOURNAL"), "journal"),
                    "promised " + number + "\n",
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns each state once, with the highest promise at which it can occur.
    List<Cut> during(ProcessBuilder program, Path store) throws IOException, InterruptedException {
        assumeTrue(
                OS.LINUX.isCurrentOs() && Files.isExecutable(Path.of("/usr/bin/cc")),
                "this system has no C compiler, or no LD_PRELOAD");
        String library = journal.resolve("sync-journal.so").toString();
        run(
                new ProcessBuilder(
                        "cc",
                        "-shared",
                        "-fPIC",
                        "-o",
                        library,
                        "src/test/c/sync-journal.c",
                        "-ldl"));
        program.environment().put("LD_PRELOAD", library);
        program.environment().put("JOURNAL", journal.toString());
        program.environment().put("WATCHED", store.toString());
        run(program);
        return cutsOf(Files.readAllLines(journal.resolve("journal")));
    }

    private static void run(ProcessBuilder program) throws IOException, InterruptedException {
        Process child = program.redirectErrorStream(true).start();
        try (var said = child.inputReader(StandardCharsets.UTF_8)) {
            List<String> output = said.lines().toList();
            assertThat(child.waitFor()).as("%s", output).isZero();
        }
    }

    private static List<Cut> cutsOf(List<String> lines) {
        Map<List<StoredFile>, Cut> cuts = new LinkedHashMap<>();
        Map<String, Integer> syncedBytes = new TreeMap<>();
        Map<String, StoredFile> byInode = new TreeMap<>();
        List<StoredFile> listing = new ArrayList<>();
        List<StoredFile> present = List.of();
        List<StoredFile> synced = List.of();
        long promised = -1;
        for (int line = 0; line < lines.size(); line++) {
            String[] words = lines.get(line).split(" ", -1);
            switch (words[0]) {
                case "file" -> {
                    var file =
                            new StoredFile(
                                    words[1], words[2], Integer.parseInt(words[3]), words[4]);
                    byInode.put(file.inode(), file);
                    if (!file.name().startsWith("LOG")) listing.add(file);
                }
                case "synced" -> syncedBytes.put(words[1], Integer.parseInt(words[2]));
                case "synced-folder" -> synced = present;
                case "promised" -> promised = Long.parseLong(words[1]);
                case "before" -> {
                    present = List.copyOf(listing);
                    listing.clear();
                    String step = "before the " + words[1] + " in line " + (line + 1);
                    for (List<StoredFile> names : List.of(synced, present))
                        for (int halves = 0; halves <= 2; halves++) {
                            List<StoredFile> left = new ArrayList<>();
                            for (StoredFile named : names)
                                left.add(
                                        shortened(
                                                named.name(),
                                                byInode.getOrDefault(named.inode(), named),
                                                syncedBytes.getOrDefault(named.inode(), 0),
                                                halves));
                            cuts.put(left, new Cut(step, left, promised));
                        }
                }
                default -> throw new AssertionError(lines.get(line));
            }
        }
        return List.copyOf(cuts.values());
    }

    private static StoredFile shortened(String name, StoredFile file, int syncedBytes, int halves) {
        int later =
                name.endsWith(".sst") ? 0 : Math.max(0, file.bytes() - syncedBytes) * halves / 2;
        int bytes = syncedBytes + later;
        return new StoredFile(name, file.inode(), bytes, bytes == 0 ? "" : file.first());
    }

    /// Fills a new folder.
    void restore(Cut cut, Path folder) throws IOException {
        Files.createDirectory(folder);
        for (StoredFile file : cut.files()) {
            byte[] bytes =
                    file.bytes() == 0
                            ? new byte[0]
                            : Arrays.copyOf(
                                    Files.readAllBytes(journal.resolve(file.inode())),
                                    file.bytes());
            byte[] first = HexFormat.of().parseHex(file.first());
            System.arraycopy(first, 0, bytes, 0, Math.min(first.length, bytes.length));
            Files.write(folder.resolve(file.name()), bytes);
        }
    }
}
