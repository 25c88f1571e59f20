package io.capstan.transfer.load;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.transfer.read.RowSource;
import io.capstan.transfer.row.RowJson;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/// The list of acknowledged keys, one in a line. An import appends to it, so that the lists of
/// several imports stay together, and a file that was named by mistake loses nothing.
public final class AckedKeys implements AutoCloseable {
    /// Standard input as a file, where the system has it as one.
    private static final Path STANDARD_INPUT = Path.of("/dev/stdin");

    private final Optional<Writer> list;
    private volatile Optional<IOException> problem = Optional.empty();

    private AckedKeys(Optional<Writer> list) {
        this.list = list;
    }

    /// Keeps no list.
    public static AckedKeys none() {
        return new AckedKeys(Optional.empty());
    }

    public static AckedKeys appendTo(Path file) throws IOException {
        boolean cut = lacksLineEnd(file);
        Writer list =
                Files.newBufferedWriter(
                        file,
                        StandardCharsets.UTF_8,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
        if (cut) list.write("\n");
        return new AckedKeys(Optional.of(list));
    }

    /// A full disk or a killed import may have cut the last line off.
    private static boolean lacksLineEnd(Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) == 0) return false;
        try (RandomAccessFile written = new RandomAccessFile(file.toFile(), "r")) {
            written.seek(written.length() - 1);
            return written.read() != '\n';
        }
    }

    /// Whether `list` is the very file that is imported, by whatever path or link.
    public static boolean isInput(Path list, String input) {
        Path read = input.equals(RowSource.STANDARD_INPUT) ? STANDARD_INPUT : Path.of(input);
        try {
            return Files.isRegularFile(list) && Files.exists(read) && Files.isSameFile(list, read);
        } catch (IOException e) {
            return false; // a closed standard input is no file
        }
    }

    /// Writes the keys through to the system. After a first failure it does nothing more.
    void add(List<Mutation> rows) {
        if (list.isEmpty() || problem.isPresent()) return;
        try {
            for (Mutation row : rows) list.get().write(line(row.key()));
            list.get().flush();
        } catch (IOException e) {
            problem = Optional.of(e);
        }
    }

    /// Why the list could not be written.
    public Optional<IOException> problem() {
        return problem;
    }

    @Override
    public void close() throws IOException {
        if (list.isPresent() && problem.isEmpty()) list.get().close();
    }

    /// The key itself if it is one line of text, else as JSON.
    private static String line(Bytes key) {
        String text = key.utf8();
        boolean plain =
                RowJson.isText(key)
                        && text.chars().noneMatch(Character::isISOControl)
                        && !text.startsWith("{");
        return (plain ? text : RowJson.writeKey(key)) + "\n";
    }
}
