package io.capstan.cli.job;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.common.TextTable;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.ClusterSetting;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan cluster settings` and `capstan cluster set`.
public final class SettingsCommands {
    private SettingsCommands() {}

    public static CommandLine addTo(CommandLine cluster, Terminal terminal) {
        return cluster.addSubcommand(new ListSettings(terminal))
                .addSubcommand(new ChangeSettings(terminal));
    }

    @Command(
            name = "settings",
            description = "Lists the settings of the cluster.",
            mixinStandardHelpOptions = true)
    static final class ListSettings implements Callable<Integer> {
        private final Terminal terminal;

        @Mixin private ServerOptions server = new ServerOptions();

        @Option(names = "--json", description = "Print JSON, one object per line.")
        private boolean json;

        ListSettings(Terminal terminal) {
            this.terminal = terminal;
        }

        @Override
        public Integer call() {
            return server.withCatalog(
                    terminal,
                    (_, catalog) -> {
                        ClusterSettings settings = ClusterJobs.settings(catalog);
                        (json ? json(settings) : lines(settings)).forEach(terminal.out()::println);
                        return ExitCode.OK;
                    });
        }

        private static List<String> lines(ClusterSettings settings) {
            TextTable rows = new TextTable("SETTING", "VALUE", "MEANING");
            for (ClusterSetting each : ClusterSetting.all())
                rows.row(each.settingName(), settings.text(each), each.meaning());
            return rows.lines();
        }

        private static List<String> json(ClusterSettings settings) {
            return ClusterSetting.all().stream()
                    .map(each ->
                            new JsonObject()
                                    .put("setting", each.settingName())
                                    .put("value", settings.text(each))
                                    .put("meaning", each.meaning())
                                    .toString())
                    .toList();
        }
    }

    @Command(
            name = "set",
            description = "Changes settings of the cluster, all or none. They apply at once.",
            mixinStandardHelpOptions = true)
    static final class ChangeSettings implements Callable<Integer> {
        private final Terminal terminal;

        @Mixin private ServerOptions server = new ServerOptions();

        @Parameters(
                arity = "1..*",
                paramLabel = "NAME=VALUE",
                description = "Such as healing=on or node.replace_after=30m.")
        private List<String> assignments = new ArrayList<>();

        ChangeSettings(Terminal terminal) {
            this.terminal = terminal;
        }

        @Override
        public Integer call() {
            Map<String, String> values = new LinkedHashMap<>();
            for (String assignment : assignments) {
                String[] parts = assignment.split("=", 2);
                if (parts.length < 2)
                    throw server.usage("'" + assignment + "' is not of the form NAME=VALUE");
                Optional<String> problem = ClusterSetting.problem(parts[0], parts[1]);
                if (problem.isPresent()) throw server.usage(problem.get());
                values.put(parts[0], parts[1]);
            }
            return server.withClient(
                    terminal,
                    "see capstan cluster settings",
                    client -> {
                        new ClusterJobs(client).set(values);
                        values.forEach(
                                (name, value) -> terminal.out().println(name + " = " + value));
                        return ExitCode.OK;
                    });
        }
    }
}
