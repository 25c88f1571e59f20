package io.capstan.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Keeps picocli from interpreting users' data: it would replace `@ann` by the content of a file,
/// and take `-high` for `-h`. Elsewhere `@FILE` still stands for the arguments in that file.
final class DataArguments {
    /// An option or parameter declares by one of these labels that it takes data.
    private static final List<String> LABELS =
            List.of("KEY", "VALUE", "EXPECTED", "TEXT", "ELEMENT", "SQL");

    private DataArguments() {}

    /// Returns the arguments with their data escaped, and sets up the named command's parser.
    static String[] protect(CommandLine root, String... args) {
        String[] escaped = args.clone();
        CommandLine command = root;
        OptionSpec option = null;
        boolean optionsEnded = false;
        for (int i = 0; i < args.length; i++) {
            boolean isValue = option != null && option.arity().min() > 0;
            boolean isData = (option != null && isValue) ? takesData(option) : takesData(command);
            if ((optionsEnded || isData) && args[i].startsWith("@") && args[i].length() > 1)
                escaped[i] = "@" + args[i];
            optionsEnded |= args[i].equals("--");
            if (!isValue) command = command.getSubcommands().getOrDefault(args[i], command);
            option = command.getCommandSpec().optionsMap().get(args[i]);
        }
        if (takesData(command)) command.setPosixClusteredShortOptionsAllowed(false);
        return escaped;
    }

    private static boolean takesData(CommandLine command) {
        return command.getCommandSpec().positionalParameters().stream()
                .anyMatch(DataArguments::takesData);
    }

    private static boolean takesData(ArgSpec argument) {
        return LABELS.contains(argument.paramLabel());
    }
}
