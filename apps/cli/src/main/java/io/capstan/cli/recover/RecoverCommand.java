package io.capstan.cli.recover;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.recovery.Recovery;
import io.capstan.node.recovery.RecoveryException;
import io.capstan.server.LockedFolder;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.PortFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `capstan recover`: shows the plan of a [Recovery], asks, and applies it.
@Command(
        name = "recover",
        mixinStandardHelpOptions = true,
        description = {
            "Rebuild a cluster whose majority is lost or damaged.",
            "Works on the folders of the stopped survivors, and removes all other nodes.",
            "It first shows what may be lost, and asks."
        },
        footer = {
            "",
            "Examples:",
            "  capstan recover --data D1",
            "  capstan recover --data D1 --collect n1.survivor",
            "  capstan recover --data D1 --survivor n2.survivor",
            "",
            "See also: docs/operate/nodes.md"
        })
public final class RecoverCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "FOLDER",
            description = "The data folder of a survivor on this machine; may be repeated.")
    private List<Path> data = new ArrayList<>();

    @Option(
            names = "--survivor",
            paramLabel = "FILE",
            description =
                    "What --collect wrote for a survivor on another machine; may be repeated.")
    private List<Path> survivors = new ArrayList<>();

    @Option(
            names = "--collect",
            paramLabel = "FILE",
            description =
                    "Only describe the folder in a file, for the other survivors. Its node then does not start until it is recovered.")
    private @Nullable Path collect;

    @Option(names = "--cancel", description = "Take back --collect, so that the node starts again.")
    private boolean cancel;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask. Without it and without a terminal, nothing changes.")
    private boolean yes;

    public RecoverCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if ((collect != null || cancel)
                && (data.size() > 1 || !survivors.isEmpty() || (collect != null && cancel)))
            return fail(
                    ExitCode.USAGE,
                    "--collect and --cancel each take one --data, and no other option");
        List<LockedFolder> folders = new ArrayList<>();
        try {
            for (Path path : data) folders.add(new LockedFolder(path));
            if (collect != null) return collect(folders.getFirst(), collect);
            return cancel ? cancel(folders.getFirst()) : recover(folders);
        } catch (RecoveryException | PortFailure e) {
            return fail(ExitCode.FAILED, String.valueOf(e.getMessage()));
        } catch (KvStore.Damaged e) {
            return fail(ExitCode.FAILED, e.getMessage() + "; repeat the command, which repairs it");
        } finally {
            folders.forEach(LockedFolder::close);
        }
    }

    private int collect(LockedFolder folder, Path file) {
        try {
            // The catalog in it has the verifiers of passwords.
            Path draft = Files.createTempFile(file.toAbsolutePath().getParent(), "survivor", null);
            try {
                Files.write(draft, Recovery.collect(folder).toArray());
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(draft);
            }
        } catch (IOException e) {
            throw new RecoveryException("cannot write " + file + ": " + IoErrorText.of(e));
        }
        terminal.out()
                .println(
                        "wrote "
                                + file
                                + "; give it to the other survivors, and run on each: capstan recover --data FOLDER --survivor FILE, with all files");
        return ExitCode.OK;
    }

    private int cancel(LockedFolder folder) {
        Recovery.cancel(folder);
        terminal.out()
                .println("the node of " + folder.name() + " can start again; delete its file");
        return ExitCode.OK;
    }

    private int recover(List<LockedFolder> folders) {
        SortedMap<String, Bytes> others = new TreeMap<>();
        for (Path file : survivors) others.put(file.toString(), read(file));
        Recovery recovery = new Recovery(folders, others);
        PlanText text = new PlanText(recovery.summary());
        text.losses().forEach(terminal.out()::println);
        terminal.out().flush();
        if (!yes && !recovery.hasBegun() && !isConfirmed())
            return fail(ExitCode.FAILED, "not confirmed, so nothing was changed; --yes confirms");
        for (LockedFolder folder : folders)
            folder.keepDamagedFiles()
                    .ifPresent(kept ->
                            terminal.out()
                                    .println(
                                            kept
                                                    + " keeps the store from before its repair, until you delete it"));
        recovery.apply();
        text.nextSteps(folders.size()).forEach(terminal.out()::println);
        return ExitCode.OK;
    }

    private static Bytes read(Path file) {
        try {
            return Bytes.wrap(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new RecoveryException("cannot read " + file + ": " + IoErrorText.of(e));
        }
    }

    /// The launcher knows which streams are terminals.
    private boolean isConfirmed() {
        if (!Boolean.getBoolean("capstan.terminal.in")) return false;
        terminal.err().print("This cannot be undone. Recover? [y/N] ");
        terminal.err().flush();
        var input = new Scanner(System.in, StandardCharsets.UTF_8);
        return input.hasNextLine() && input.nextLine().strip().matches("(?i)y|yes");
    }

    private int fail(int code, String why) {
        terminal.err().println("capstan: " + why);
        return code;
    }
}
