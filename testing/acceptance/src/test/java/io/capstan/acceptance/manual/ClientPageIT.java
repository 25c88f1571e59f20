package io.capstan.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.Terminal;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.server.local.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compiles and runs the program in `docs/use/client.md`, and compares its output with the page. It
/// also runs the pages that begin with Java.
@Tag("slow")
class ClientPageIT {
    private static final Pattern PROGRAM = Pattern.compile("(?ms)^```java\\n(.*?)^```$");
    private static final Pattern OUTPUT = Pattern.compile("(?ms)^```text\\n(.*?)^```$");
    private static final Pattern COMMANDS = Pattern.compile("(?ms)^```sh\\n(\\./capstan.*?)^```$");

    @TempDir static Path folder;
    private static LocalCluster cluster;

    @BeforeAll
    static void startTheCluster() {
        cluster =
                LocalCluster.start(
                        new LocalCluster.Plan(folder.resolve("data"), 3, OptionalInt.of(0), false));
        assertThat(run(List.of("table", "create", "demo", "--deadline", "60")).code()).isZero();
    }

    @AfterAll
    static void stopTheCluster() {
        cluster.close();
    }

    private record ProcessOutput(int code, String out, String err) {}

    private static List<String> addresses() {
        return cluster.entries().stream().map(NodeEntry::address).toList();
    }

    private static ProcessOutput run(List<String> words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        List<String> whole = new ArrayList<>(words);
        whole.addAll(List.of("--server", String.join(",", addresses())));
        int code =
                Capstan.run(
                        new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false),
                        whole.toArray(String[]::new));
        return new ProcessOutput(code, out.toString(), err.toString());
    }

    private static String block(Pattern kind) throws IOException {
        String page = Files.readString(RepositoryRoot.path().resolve("docs/use/client.md"));
        Matcher block = kind.matcher(page);
        assertThat(block.find()).as("a block of %s", kind).isTrue();
        return block.group(1);
    }

    @Test
    void theProgramOnThePagePrintsWhatThePageShows() throws Exception {
        compile("Carts", block(PROGRAM));
        assertThat(withoutNumbers(printed("Carts"))).isEqualTo(withoutNumbers(block(OUTPUT)));
    }

    @Test
    void theFirstExampleOfTransactionsMovesTheMoney() throws Exception {
        assertThat(run(List.of("table", "create", "accounts", "--shards", "1")).code()).isZero();
        assertThat(
                        printedBy(
                                "transactions",
                                """
                                Bytes ALICE = Bytes.utf8("alice"), BOB = Bytes.utf8("bob");
                                for (Bytes name : List.of(ALICE, BOB)) client.table("accounts").put(name, Bytes.ofLong(30));
                                %s
                                System.out.print(accounts.get(BOB).orElseThrow().value().longAt(0));
                                """))
                .isEqualTo("40");
    }

    @Test
    void theFirstExampleOfFeedsPrintsARow() throws Exception {
        assertThat(run(List.of("table", "create", "orders", "--shards", "1")).code()).isZero();
        assertThat(run(List.of("kv", "put", "salt", "two", "--table", "orders")).code()).isZero();
        assertThat(printedBy("feeds", "Path file = Path.of(\"" + folder + "/cursor\"); %s"))
                .contains("salt is now");
    }

    /// Runs the page's first Java block in the place of `%s`. An endless loop makes two rounds.
    private static String printedBy(String page, String around) throws Exception {
        String example =
                PROGRAM.matcher(
                                Files.readString(
                                        RepositoryRoot.path().resolve("docs/use/" + page + ".md")))
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1)
                        .replace("while (true)", "for (int round = 0; round < 2; round++)");
        compile(
                page,
                """
                import io.capstan.client.net.*;
                import io.capstan.core.*;
                import io.capstan.core.feed.*;
                import io.capstan.core.request.*;
                import java.nio.file.*;
                import java.time.*;
                import java.util.*;

                public class %s {
                    public static void main(String[] nodes) throws Exception {
                        try (CapstanClient client = CapstanClient.builder().contact(nodes[0]).build()) { %s }
                    }
                }
                """
                        .formatted(page, around.replace("%s", example)));
        return printed(page);
    }

    @Test
    void everyOtherExampleCompiles() throws IOException {
        String page = Files.readString(RepositoryRoot.path().resolve("docs/use/client.md"));
        List<String> examples =
                PROGRAM.matcher(page).results().map(block -> block.group(1)).skip(1).toList();
        assertThat(examples).isNotEmpty();
        for (int i = 0; i < examples.size(); i++)
            compile("Example" + i, surrounded(i, examples.get(i)));
    }

    private static void compile(String name, String program) throws IOException {
        Path source = Files.writeString(folder.resolve(name + ".java"), program);
        int compiled =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-Xlint:all,-path",
                                "-Werror",
                                "-proc:none",
                                "-cp",
                                System.getProperty("java.class.path"),
                                "-d",
                                folder.toString(),
                                source.toString());
        assertThat(compiled).as(program).isZero();
    }

    private static String printed(String program) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream before = System.out;
        try (URLClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            System.setOut(new PrintStream(bytes, true, StandardCharsets.UTF_8));
            Method main = loader.loadClass(program).getMethod("main", String[].class);
            main.invoke(null, (Object) addresses().toArray(String[]::new));
        } finally {
            System.setOut(before);
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static String withoutNumbers(String text) {
        return text.replaceAll("[0-9]+(\\.[0-9]+)*", "#");
    }

    @Test
    void theCommandsOnThePageWorkInOrder() throws IOException {
        for (String line : block(COMMANDS).lines().toList()) {
            List<String> words =
                    Arrays.stream(line.split(" (?=(?:[^']*'[^']*')*[^']*$)", -1))
                            .map(word -> word.replace("'", ""))
                            .map(word -> word.equals("ann.session") ? inFolder(word) : word)
                            .collect(Collectors.toList());
            ProcessOutput ran = run(words.subList(1, words.size()));
            assertThat(ran.code()).as(line + "\n" + ran.err()).isZero();
        }
        assertThat(folder.resolve("ann.session")).isNotEmptyFile();
    }

    private static String inFolder(String name) {
        return folder.resolve(name).toString();
    }

    /// A class around one of the page's shorter examples.
    private static String surrounded(int number, String example) {
        return """
        import io.capstan.client.*;
        import io.capstan.client.net.*;
        import io.capstan.core.*;
        import io.capstan.core.consistency.*;
        import java.time.*;
        import java.util.*;

        abstract class Example%d {
            abstract Bytes merged(List<Bytes> values);

            void run(CapstanClient client, Table carts, Table baskets, Bytes ann) {
        %s
            }
        }
        """
                .formatted(number, example);
    }
}
