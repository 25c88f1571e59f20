package io.capstan.backup.job;

import io.capstan.backup.format.DataFile;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.store.BackupLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The result of reading all files of some saved tables.
///
/// @param intact the tables without their damaged files. A database of Redis has all or none,
///   because the rows of a key lie in several.
/// @param damage a sentence for each damaged file
public record VerificationResult(List<SavedTable> intact, List<String> damage) {
    public static VerificationResult run(
            BackupLocation target, List<SavedTable> tables, Progress progress) {
        progress.begin(
                "verifying",
                tables.stream().mapToLong(table -> table.files().size()).sum(),
                "files");
        List<SavedTable> intact = new ArrayList<>();
        List<String> damage = new ArrayList<>();
        for (SavedTable table : tables) {
            SavedTable rest = table;
            for (DataFile file : table.files()) {
                Optional<String> problem = file.findDamage(target);
                progress.advance();
                if (problem.isEmpty()) continue;
                boolean needsAll = GatewayRestore.isClosable(table);
                String loss = needsAll ? "; none of its keys can be restored" : "";
                damage.add(problem.get() + " (table " + table.name() + loss + ")");
                rest = needsAll ? rest.withLayers(List.of()) : rest.without(file);
            }
            intact.add(rest);
        }
        return new VerificationResult(intact, damage);
    }
}
