package io.capstan.cli.sql;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/// Reads statements from a terminal, with editing, history and completion. It goes on after errors,
/// and moves to another node when its own has gone.
final class InteractiveShell {
    private static final String HISTORY_FILE = ".capstan_sql_history";

    private final Interpreter interpreter;
    private final ShellConnection connection;
    private final Terminal terminal;
    private final Completions completions;

    InteractiveShell(Interpreter interpreter, ShellConnection connection, Terminal terminal) {
        this.interpreter = interpreter;
        this.connection = connection;
        this.terminal = terminal;
        completions = new Completions(connection);
    }

    /// Whether both standard input and standard output are a terminal.
    static boolean isPossible() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }

    int run() throws IOException {
        try (var screen = TerminalBuilder.builder().system(true).dumb(true).build()) {
            screen.handle(Signal.INT, _ -> connection.cancel());
            LineReader statements = statementEditor(editor().terminal(screen));
            LineReader data =
                    editor().terminal(screen)
                            .parser(new DefaultParser().escapeChars(new char[0]))
                            .variable(LineReader.DISABLE_COMPLETION, true)
                            .build();
            terminal.err()
                    .println(
                            "Connected. End statements with ; and type \\? for help, \\q to quit.");
            completions.refresh();
            while (!interpreter.hasQuit()) readAndRun(statements, () -> readCopyLine(data));
        } catch (EndOfFileException _) {
            // Ctrl-D quits.
        }
        return ExitCode.OK;
    }

    private static LineReaderBuilder editor() {
        return LineReaderBuilder.builder().option(LineReader.Option.DISABLE_EVENT_EXPANSION, true);
    }

    private LineReader statementEditor(LineReaderBuilder editor) {
        String home =
                Objects.requireNonNullElse(System.getenv("HOME"), System.getProperty("user.home"));
        return editor.parser(new LineParser())
                .completer((_, line, candidates) -> complete(line, candidates))
                .history(
                        new DefaultHistory() {
                            @Override
                            public void add(Instant time, String statement) {
                                if (!statement.matches(
                                        "(?is).*\\b(role|user)\\b.*\\bpassword\\b.*"))
                                    super.add(time, statement);
                            }
                        })
                .variable(LineReader.HISTORY_FILE, Path.of(home, HISTORY_FILE))
                .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P -> ")
                .build();
    }

    private void complete(ParsedLine line, List<Candidate> candidates) {
        String word = line.word().substring(0, line.wordCursor());
        for (String suggestion :
                completions.suggest(line.line(), line.cursor() - word.length(), word))
            candidates.add(new Candidate(suggestion));
    }

    private void readAndRun(LineReader editor, LineSource copyData) throws IOException {
        try {
            String text = LineParser.expandAlias(editor.readLine(prompt()));
            if (interpreter.runScript(Script.ofText(text, copyData)) != ExitCode.OK
                    && connection.reconnectIfLost())
                terminal.err()
                        .println("Connected again. The earlier transaction and settings are gone.");
        } catch (UserInterruptException _) {
            // Ctrl-C discards what was typed.
        } catch (SQLException e) {
            terminal.err().println("Cannot connect again: " + e.getMessage());
        }
    }

    private static @Nullable String readCopyLine(LineReader editor) {
        try {
            return editor.readLine("data, or \\. to end> ") + "\n";
        } catch (EndOfFileException _) {
            return null;
        }
    }

    private String prompt() {
        // The editor expands what follows a percent sign.
        return connection.database().replace("%", "%%")
                + switch (connection.transactionState()) {
                    case IDLE -> "=> ";
                    case OPEN -> "=*> ";
                    case FAILED -> "=!> ";
                };
    }
}
