package io.capstan.sql.parser;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Statements for tests: our own from the resources, and those captured from real clients.
public final class StatementCorpus {
    private StatementCorpus() {}

    /// What real clients sent, in order and without repetitions. They are no part of the
    /// repository, so the test is skipped unless `CLIENT_STATEMENTS` names their file.
    public static List<String> ofClients() {
        String name = System.getenv().getOrDefault("CLIENT_STATEMENTS", "");
        assumeTrue(!name.isEmpty(), "skipped: CLIENT_STATEMENTS is not set");
        Path file = Path.of(name);
        List<String> statements = new ArrayList<>();
        try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), file)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token == JsonToken.VALUE_STRING && json.currentName().equals("statement")) {
                    statements.add(json.getString());
                }
            }
        }
        return statements;
    }

    static List<String> ofGrammar() {
        return read("grammar.sql").lines().toList();
    }

    private static String read(String name) {
        try (InputStream in =
                Objects.requireNonNull(StatementCorpus.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
