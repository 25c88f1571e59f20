package io.capstan.redis.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.redis.command.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Keeps the manual's table of commands true. With `-Dcapstan.rewrite=true` it updates the page.
class CommandPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/redis-commands.md");
    private static final String MARKER = "<!-- The rest of this page is generated. -->\n";

    @Test
    void thePageListsEveryCommand() throws IOException {
        String page = Files.readString(PAGE);
        StringBuilder wanted = new StringBuilder(page.substring(0, page.indexOf(MARKER)) + MARKER);
        wanted.append(
                "\n| group | reads, and commands of the connection | writes | writes that a full disk accepts |\n| --- | --- | --- | --- |\n");
        RedisNode.allCommands()
                .groups()
                .forEach((group, commands) ->
                        wanted.append(
                                "| "
                                        + group
                                        + " |"
                                        + cell(
                                                commands,
                                                command -> !command.is(Command.Flag.WRITES))
                                        + cell(commands, command -> !command.freesSpace())
                                        + cell(commands, command -> command.is(Command.Flag.FREES))
                                        + "\n"));
        if (Boolean.getBoolean("capstan.rewrite")) Files.writeString(PAGE, wanted);
        else
            assertThat(page)
                    .as("run this test with -Dcapstan.rewrite=true")
                    .isEqualTo(wanted.toString());
    }

    private static String cell(List<Command> commands, Predicate<Command> isListed) {
        String names =
                commands.stream()
                        .filter(command ->
                                isListed.test(command) && !command.is(Command.Flag.INTERNAL))
                        .map(command -> command.name().replace('|', ' ').toUpperCase(Locale.ROOT))
                        .sorted()
                        .map(name -> " `" + name + "`")
                        .collect(Collectors.joining(","));
        return names + " |";
    }
}
