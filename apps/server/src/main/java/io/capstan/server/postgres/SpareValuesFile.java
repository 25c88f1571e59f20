package io.capstan.server.postgres;

import io.capstan.core.Bytes;
import io.capstan.server.port.disk.FileDisk;
import io.capstan.sql.table.transaction.SpareValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/// The file of a data folder that has the spare values of sequences.
public final class SpareValuesFile implements SpareValues.File {
    public static final String NAME = "spare-sequence-values";

    private final Path folder;

    public SpareValuesFile(Path folder) {
        this.folder = folder;
    }

    @Override
    public synchronized boolean update(UnaryOperator<Bytes> change) {
        Path file = folder.resolve(NAME);
        try {
            Bytes before = Files.exists(file) ? Bytes.wrap(Files.readAllBytes(file)) : Bytes.EMPTY;
            Bytes after = change.apply(before);
            if (!after.equals(before)) FileDisk.replaceDurably(file, after.toArray());
            return true;
        } catch (IOException _) {
            // The node then needs a majority for its values. Its log reports a failing disk.
            return false;
        }
    }
}
