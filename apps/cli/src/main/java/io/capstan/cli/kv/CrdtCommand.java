package io.capstan.cli.kv;

import io.capstan.cli.common.ConsistencyOptions;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CrdtRead;
import io.capstan.client.net.Receipt;
import io.capstan.client.net.Response;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.crdt.CrdtUpdate;
import io.capstan.core.crdt.CrdtValue;
import io.capstan.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan crdt`: the counters, sets, maps and registers of a table with `conflict=crdt`.
@Command(
        name = "crdt",
        description = "Updates and reads counters, sets, maps and registers.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "The table needs conflict=crdt. With --field, the key is a map.",
            "Exit codes: 0 done, 1 failed or no such key, 2 outcome unknown, 64 wrong usage."
        })
public final class CrdtCommand implements Runnable {
    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    public CrdtCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    /// The options of the connection are no part of [UpdateOptions]: a mixin within a mixin does
    /// not know the name of its command.
    private record Target(
            ServerOptions server, TableOptions common, ResponseOptions answers, String key) {}

    /// What all updates take.
    static final class UpdateOptions {
        @Spec(Spec.Target.MIXEE)
        private CommandSpec mixee = CommandSpec.create();

        @Option(
                names = "--field",
                paramLabel = "NAME",
                description = "Change this field of the key's map. Repeat it for maps within maps.")
        private List<String> fields = new ArrayList<>();

        @Option(
                names = "--id",
                paramLabel = "TEXT",
                description =
                        "The same update with the same id takes effect once, so it can be repeated after an unknown outcome, within the table's version_age.")
        private String id = "";

        CrdtUpdate build(Bytes context, Supplier<CrdtUpdate> changes) {
            try {
                CrdtUpdate update = changes.get().in(fields.toArray(String[]::new)).withId(id);
                return context.isEmpty() ? update : update.withContext(context);
            } catch (IllegalArgumentException e) {
                throw new ParameterException(mixee.commandLine(), e.getMessage());
            }
        }
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "a command is missing: get, increment, add, remove, assign or delete");
    }

    @Command(
            name = "get",
            description = {
                "Prints the value of a key as JSON. The exit code is 1 if there is none.",
                "With --json it prints an object that also has the context for removals."
            },
            mixinStandardHelpOptions = true)
    int get(
            @Mixin ServerOptions server,
            @Mixin TableOptions common,
            @Mixin ResponseOptions answers,
            @Mixin ConsistencyOptions read,
            @Parameters(paramLabel = "KEY", description = "The row's key.") String key) {
        read.check();
        return answers.withSession(
                server,
                terminal,
                client -> {
                    Table table = common.openTable(client, read);
                    return print(
                            key,
                            table.crdts().get(Bytes.utf8(key), read.readOptions(table)),
                            common,
                            answers);
                });
    }

    private int print(
            String key, Response<CrdtRead> answer, TableOptions common, ResponseOptions answers) {
        Optional<String> json = answer.value().value().map(CrdtValue::toJson);
        if (json.isEmpty())
            terminal.err().println("capstan crdt get: there is no key '" + key + "'");
        if (common.json() && json.isPresent()) {
            JsonObject row =
                    new JsonObject()
                            .put("key", key)
                            .put("value", new JsonObject.Raw(json.get()))
                            .put("context", ContextOption.text(answer.value().context()));
            terminal.out().println(answers.json(terminal, row, answer.receipt()));
        } else {
            json.ifPresent(terminal.out()::println);
            answers.printReceipt(terminal, answer.receipt());
        }
        return json.isPresent() ? ExitCode.OK : ExitCode.FAILED;
    }

    @Command(
            name = "increment",
            description = "Adds to a counter.",
            mixinStandardHelpOptions = true)
    int increment(
            @Mixin ServerOptions server,
            @Mixin TableOptions common,
            @Mixin ResponseOptions answers,
            @Mixin UpdateOptions options,
            @Parameters(paramLabel = "KEY", description = "The row's key.") String key,
            @Parameters(
                            paramLabel = "AMOUNT",
                            arity = "0..1",
                            defaultValue = "1",
                            description = "How much; it may be negative (default: 1).")
                    long amount) {
        Target target = new Target(server, common, answers, key);
        return update(target, options.build(Bytes.EMPTY, () -> CrdtUpdate.increment(amount)));
    }

    @Command(name = "add", description = "Adds elements to a set.", mixinStandardHelpOptions = true)
    int add(
            @Mixin ServerOptions server,
            @Mixin TableOptions common,
            @Mixin ResponseOptions answers,
            @Mixin UpdateOptions options,
            @Parameters(index = "0", paramLabel = "KEY", description = "The row's key.") String key,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "ELEMENT",
                            description = "The elements.")
                    List<String> elements) {
        Target target = new Target(server, common, answers, key);
        return update(target, options.build(Bytes.EMPTY, () -> forAll(elements, CrdtUpdate::add)));
    }

    @Command(
            name = "remove",
            description = {
                "Removes elements from a set.",
                "Without --context it reads the key first.",
                "An addition that the read has not seen stays."
            },
            mixinStandardHelpOptions = true)
    int remove(
            @Mixin ServerOptions server,
            @Mixin TableOptions common,
            @Mixin ResponseOptions answers,
            @Mixin UpdateOptions options,
            @Mixin ContextOption context,
            @Parameters(index = "0", paramLabel = "KEY", description = "The row's key.") String key,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "ELEMENT",
                            description = "The elements.")
                    List<String> elements) {
        Target target = new Target(server, common, answers, key);
        return update(
                target, options.build(context.bytes(), () -> forAll(elements, CrdtUpdate::remove)));
    }

    @Command(name = "assign", description = "Sets a register.", mixinStandardHelpOptions = true)
    int assign(
            @Mixin ServerOptions server,
            @Mixin TableOptions common,
            @Mixin ResponseOptions answers,
            @Mixin UpdateOptions options,
            @Parameters(paramLabel = "KEY", description = "The row's key.") String key,
            @Parameters(paramLabel = "TEXT", description = "The new text.") String text) {
        Target target = new Target(server, common, answers, key);
        return update(target, options.build(Bytes.EMPTY, () -> CrdtUpdate.assign(text)));
    }

    @Command(
            name = "delete",
            description = {
                "Deletes a key, or with --field a field.",
                "Without --context it reads the key first.",
                "Updates that the read has not seen stay."
            },
            mixinStandardHelpOptions = true)
    int delete(
            @Mixin ServerOptions server,
            @Mixin TableOptions common,
            @Mixin ResponseOptions answers,
            @Mixin UpdateOptions options,
            @Mixin ContextOption context,
            @Parameters(paramLabel = "KEY", description = "The row's key.") String key) {
        Target target = new Target(server, common, answers, key);
        return update(target, options.build(context.bytes(), CrdtUpdate::delete));
    }

    private static CrdtUpdate forAll(List<String> elements, Function<String, CrdtUpdate> change) {
        return elements.stream().map(change).reduce(CrdtUpdate::and).orElseThrow();
    }

    private int update(Target target, CrdtUpdate update) {
        Bytes key = Bytes.utf8(target.key);
        return target.answers.withSession(
                target.server,
                terminal,
                client -> {
                    Receipt receipt = target.common.openTable(client).crdts().update(key, update);
                    if (target.common.json())
                        terminal.out()
                                .println(
                                        target.answers.json(
                                                terminal,
                                                new JsonObject().put("acknowledged", 1),
                                                receipt));
                    else target.answers.printReceipt(terminal, receipt);
                    return ExitCode.OK;
                });
    }
}
