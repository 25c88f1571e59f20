package io.capstan.verify.live.wire;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// CQL at one `level`. At `SERIAL` every write has a condition, since only those are ordered.
record CqlSession(CqlConnection connection, String level) implements WireSession {
    @Override
    public void createTable(SortedMap<String, String> options) {
        connection.query(
                "CREATE KEYSPACE verify WITH replication = {'class': 'SimpleStrategy', 'replication_factor': "
                        + options.getOrDefault("replicas", "3")
                        + "}",
                "ONE");
        connection.query("CREATE TABLE verify.verify (k text PRIMARY KEY, v text)", "ONE");
    }

    @Override
    public Optional<String> get(String key) {
        return connection
                .query("SELECT v FROM verify.verify WHERE k = '" + key + "'", level)
                .map(value -> new String(value, StandardCharsets.UTF_8));
    }

    @Override
    public void put(String key, String value) {
        write(update(key, value));
    }

    @Override
    public boolean delete(String key) {
        write("DELETE FROM verify.verify WHERE k = '" + key + "'");
        return true;
    }

    private void write(String statement) {
        if (!level.equals("SERIAL")) connection.query(statement, level);
        else if (!isApplied(statement + " IF v != ''"))
            throw new WireFailure(false, "a condition that always holds was false");
    }

    @Override
    public boolean compareAndSet(String key, Optional<String> expected, String value) {
        return isApplied(
                update(key, value)
                        + " IF v = "
                        + expected.map(old -> "'" + old + "'").orElse("null"));
    }

    private boolean isApplied(String statement) {
        return connection.query(statement, "QUORUM").orElseThrow()[0] != 0;
    }

    @Override
    public void putAll(List<String> keys, String value) {
        connection.query(
                keys.stream()
                        .map(key -> update(key, value))
                        .collect(Collectors.joining("; ", "BEGIN BATCH ", "; APPLY BATCH")),
                level);
    }

    private static String update(String key, String value) {
        return "UPDATE verify.verify SET v = '" + value + "' WHERE k = '" + key + "'";
    }

    @Override
    public void close() {
        connection.close();
    }
}
