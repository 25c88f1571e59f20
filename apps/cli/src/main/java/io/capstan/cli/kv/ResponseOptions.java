package io.capstan.cli.kv;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Receipt;
import io.capstan.core.request.ErrorCode;
import io.capstan.json.JsonObject;
import io.capstan.server.port.IoErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// What a command prints about its answers besides their values, and the session that it continues.
/// An answer at a weaker level than first requested is always reported.
final class ResponseOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    @Option(
            names = "--receipt",
            description =
                    "Print a receipt for each answer: its consistency level; the shard, log index"
                            + " and time of the state it comes from; the nodes that answered; its"
                            + " maximum age; the number of attempts; its latency; and the node"
                            + " that was"
                            + " contacted. On standard error, or with --json as a field.")
    private boolean receipt;

    @Option(
            names = "--session",
            paramLabel = "FILE",
            description =
                    "Continue the session in this file, so that reads at session levels see what"
                            + " earlier commands wrote and read. The file is created if missing,"
                            + " and"
                            + " updated at the end.")
    private @Nullable Path session;

    private final FallbackNotice weakened = new FallbackNotice();

    /// Runs `action` like [ServerOptions#withClient], inside the session if one is named.
    int withSession(ServerOptions server, Terminal terminal, ToIntFunction<CapstanClient> action) {
        Path file = session;
        if (file == null) return server.withClient(terminal, action);
        // Checked first: a successful write must not end as a failed command because the session
        // cannot be saved.
        Path folder = file.toAbsolutePath().getParent();
        if (folder == null || !Files.isWritable(folder))
            return failed(terminal, "cannot create the session file in " + folder);
        try {
            String known = Files.exists(file) ? Files.readString(file) : "";
            return server.withClient(
                    terminal, client -> runInSession(terminal, file, known, client, action));
        } catch (IOException e) {
            return failed(terminal, "cannot read " + file + ": " + IoErrorText.of(e));
        }
    }

    /// Saves the session however `action` ends.
    private int runInSession(
            Terminal terminal,
            Path file,
            String known,
            CapstanClient client,
            ToIntFunction<CapstanClient> action) {
        if (!known.isEmpty() && !importSession(terminal, file, known, client))
            return ExitCode.FAILED;
        boolean kept = false;
        int code;
        try {
            code = action.applyAsInt(client);
        } finally {
            kept = saveSession(terminal, file, client.exportSession());
        }
        return kept || code != ExitCode.OK ? code : ExitCode.FAILED;
    }

    /// Imports the session. If the file has no session of this cluster, reports that and leaves the
    /// file unchanged.
    private boolean importSession(
            Terminal terminal, Path file, String known, CapstanClient client) {
        try {
            client.importSession(known);
            return true;
        } catch (CapstanException refused) {
            if (!refused.is(ErrorCode.MALFORMED)) throw refused;
            failed(terminal, refused.getMessage() + "; to start a new session, delete " + file);
            return false;
        }
    }

    /// Writes atomically: if the process is killed meanwhile, the file keeps its old content.
    private boolean saveSession(Terminal terminal, Path file, String token) {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        try {
            Files.writeString(part, token + "\n");
            Files.move(part, file, StandardCopyOption.REPLACE_EXISTING);
            return true;
        } catch (IOException e) {
            failed(terminal, "cannot write " + file + ": " + IoErrorText.of(e));
            return false;
        }
    }

    private int failed(Terminal terminal, String why) {
        terminal.err().println(mixee.qualifiedName() + ": " + why);
        return ExitCode.FAILED;
    }

    /// The object to print, with the receipt if requested. Otherwise a fallback is reported on
    /// standard error.
    JsonObject json(Terminal terminal, JsonObject object, Receipt its) {
        if (receipt) return object.put("receipt", ReceiptJson.write(its));
        printReceipt(terminal, its);
        return object;
    }

    /// Reports the receipt, or a fallback, for an answer whose value is printed as text.
    void printReceipt(Terminal terminal, Receipt its) {
        if (receipt) terminal.err().println("receipt " + its);
        else weakened.print(terminal, mixee.qualifiedName(), its);
    }

    boolean receipt() {
        return receipt;
    }

    /// Reports once per command that an answer has a weaker level than first requested.
    static final class FallbackNotice {
        private boolean noted;

        void print(Terminal terminal, String command, Receipt its) {
            if (noted || !its.isFallback()) return;
            noted = true;
            terminal.err()
                    .println(
                            command
                                    + ": answered at level "
                                    + its.held().orElseThrow()
                                    + ", because "
                                    + its.asked().orElseThrow()
                                    + " was unavailable");
        }
    }
}
