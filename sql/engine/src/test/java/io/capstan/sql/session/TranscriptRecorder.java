package io.capstan.sql.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// Writes PostgreSQL's answers into the [Transcript] files. Run it in the module's folder, with the
/// loopback port of a scratch server that trusts the user `postgres`.
public final class TranscriptRecorder {
    private static final String DATABASE = "capstan_transcript";

    private TranscriptRecorder() {}

    public static void main(String[] arguments) throws IOException, SQLException {
        int port = Integer.parseInt(arguments[0]);
        for (Path file : Transcript.files()) {
            List<String> sections = new ArrayList<>();
            for (Transcript transcript : Transcript.read(file))
                sections.add("# " + transcript.rule() + "\n" + record(transcript, port) + "\n");
            Files.writeString(file, String.join("\n", sections));
        }
    }

    private static String record(Transcript transcript, int port) throws SQLException {
        try (Connection server = connect(port, "postgres");
                Statement admin = server.createStatement()) {
            admin.execute("create database " + DATABASE);
            try (Connection connection = connect(port, DATABASE)) {
                return transcript.replay(sql -> answer(connection, sql));
            } finally {
                admin.execute("drop database " + DATABASE);
            }
        }
    }

    private static Connection connect(int port, String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:"
                        + port
                        + "/"
                        + database
                        + "?user=postgres&preferQueryMode=simple");
    }

    private static List<String> answer(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            List<String> last = List.of();
            for (boolean hasRows = statement.execute(sql);
                    hasRows || statement.getUpdateCount() >= 0;
                    hasRows = statement.getMoreResults()) {
                last =
                        hasRows
                                ? lines(statement.getResultSet())
                                : Transcript.count(statement.getUpdateCount());
            }
            return last;
        } catch (SQLException failure) {
            ServerErrorMessage error =
                    Objects.requireNonNull(((PSQLException) failure).getServerErrorMessage());
            return Transcript.error(
                    error.getSQLState(),
                    error.getMessage(),
                    error.getDetail(),
                    error.getPosition());
        }
    }

    private static List<String> lines(ResultSet rows) throws SQLException {
        List<String> lines = new ArrayList<>();
        while (rows.next()) {
            List<String> values = new ArrayList<>();
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++)
                values.add(Objects.requireNonNullElse(rows.getString(i), "NULL"));
            lines.add(String.join("|", values));
        }
        return lines;
    }
}
