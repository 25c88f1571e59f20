package io.capstan.cli.directory;

import io.capstan.cli.common.Terminal;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Directories;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.sqlstore.SqlDirectoryTable;
import java.util.List;
import java.util.Optional;

/// The table that a command of `capstan directory` names: a key-value table, or else a SQL table.
///
/// @param keyspace the key-value table that has the directory
record NamedDirectory(String keyspace, Optional<SqlDirectoryTable> sql) {
    /// Warns of the indexes of a SQL table that do not move with its partitions.
    static NamedDirectory find(
            CapstanClient client, List<TableEntry> tables, String name, Terminal terminal) {
        List<String> names = tables.stream().map(TableEntry::name).toList();
        if (names.contains(name) || !SqlDirectoryTable.mayExistAmong(names))
            return new NamedDirectory(name, Optional.empty());
        SqlDirectoryTable table =
                SqlDirectoryTable.find(client, name)
                        .orElseThrow(() ->
                                CapstanException.refused(
                                        ErrorCode.UNKNOWN_TABLE,
                                        "there is no table '"
                                                + name
                                                + "', and no SQL table of that name with partitioning = 'directory'; see capstan table list"));
        table.warnings().forEach(text -> terminal.err().println("warning: " + text));
        return new NamedDirectory(table.keyspace(), Optional.of(table));
    }

    TableId id(CapstanClient client) {
        return Directories.of(client.catalog(ReadOptions.DEFAULT), client.table(keyspace).entry())
                .table();
    }

    String partition(String typed) {
        return sql.map(table -> table.partition(typed)).orElse(typed);
    }
}
