package io.capstan.acceptance.manual;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.client.net.CapstanClient;
import io.capstan.junit.CapstanExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Checks that the table of the public API in `docs/use/client.md` is complete. [ReleasedApiTest]
/// checks that its types stay compatible.
class PublicApiTest {
    private static final Path ROOT = RepositoryRoot.path();
    private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?ms)^ *```java\\n(.*?)^ *```$");
    private static final Pattern COMMENT_OR_TEXT =
            Pattern.compile("\"(\\\\.|[^\"\\\\])*\"|//.*|/\\*[\\s\\S]*?\\*/");
    private static final Pattern FULL_NAME = Pattern.compile("\\b((?:[a-z]\\w*\\.)+[A-Z][\\w$]*)");
    private static final Pattern SIMPLE_NAME = Pattern.compile("(?<![\\w.])([A-Z]\\w*)");
    private static final Pattern CALL = Pattern.compile("(?:\\.|::)([a-z]\\w*)");

    /// `LocalNode` has offered it since it was released.
    private static final String ONLY_LIBRARY_TYPE = "io.netty.channel.EventLoop";

    /// The listed types with their nested ones.
    private static List<Class<?>> api;

    @BeforeAll
    static void everyListedTypeExists() throws IOException, ClassNotFoundException {
        api = new ArrayList<>();
        for (String name : PublicApi.listedNames())
            PublicApi.withNestedTypes(load(name)).forEach(api::add);
    }

    @Test
    void everyListedTypeIsPublicAndListedOnce() {
        assertThat(api)
                .contains(CapstanClient.class)
                .doesNotHaveDuplicates()
                .allMatch(PublicApi::isPublic);
    }

    @Test
    void noListedTypeExposesAnUnlistedOne() {
        Set<String> listed = api.stream().map(Class::getName).collect(toSet());
        assertThat(api.stream().flatMap(type -> exposures(type, listed)))
                .as("list the type in docs/use/client.md, or mark the new member as @Internal")
                .isEmpty();
    }

    private static boolean isCallbackOfJunit(Class<?> type, String name) {
        return type == CapstanExtension.class
                && name.startsWith("org.junit.jupiter.api.extension.");
    }

    private static Stream<String> exposures(Class<?> type, Set<String> listed) {
        return PublicApi.signatures(type)
                .flatMap(signature ->
                        all(FULL_NAME, signature)
                                .filter(name -> !listed.contains(name) && !isOfJdk(name))
                                .filter(name ->
                                        !name.equals(ONLY_LIBRARY_TYPE)
                                                && !isCallbackOfJunit(type, name))
                                .map(name -> name + " in " + signature));
    }

    @Test
    void theExamplesUseOnlyListedTypes() throws IOException {
        Set<String> unlisted = unlistedNames();
        assertThat(unlisted).contains("ClientCore", "io.capstan.client.ClientCore");
        List<String> used = examples().stream().flatMap(PublicApiTest::typeNames).toList();
        assertThat(used).contains("TransactionChecker", "io.capstan.client.Wish");
        assertThat(used.stream().filter(unlisted::contains)).isEmpty();
    }

    @Test
    void theExamplesCallNoInternalMethod() throws IOException {
        List<String> internal = api.stream().flatMap(PublicApi::internalMethodNames).toList();
        Stream<String> called = examples().stream().flatMap(code -> all(CALL, code));
        assertThat(called.filter(internal::contains)).isEmpty();
    }

    /// The manual's Java blocks and the programs of earlier releases, without comments and strings.
    private static List<String> examples() throws IOException {
        List<String> examples = new ArrayList<>();
        for (Path page : files("docs", ".md"))
            all(JAVA_BLOCK, Files.readString(page)).forEach(examples::add);
        all(JAVA_BLOCK, Files.readString(ROOT.resolve("README.md"))).forEach(examples::add);
        for (Path program : files("scripts/live/clients", ".java"))
            examples.add(Files.readString(program));
        return examples.stream().map(code -> COMMENT_OR_TEXT.matcher(code).replaceAll("")).toList();
    }

    /// The full names in the code, and the simple ones that no full name or the JDK explains.
    private static Stream<String> typeNames(String code) {
        List<String> full = all(FULL_NAME, code).toList();
        List<String> imported = full.stream().map(PublicApiTest::simpleName).toList();
        return Stream.concat(
                full.stream(),
                all(SIMPLE_NAME, code)
                        .filter(name -> !imported.contains(name))
                        .filter(name -> !isInJavaBase("java.lang." + name))
                        .filter(name -> !isInJavaBase("java.util." + name)));
    }

    /// The full names of Capstan's unlisted types, and their simple names unless a listed type has
    /// the same: most examples have no imports.
    private static Set<String> unlistedNames() throws IOException {
        Set<String> listed =
                api.stream()
                        .flatMap(type -> Stream.of(type.getName(), type.getSimpleName()))
                        .collect(toSet());
        List<Path> sources = new ArrayList<>();
        for (String module : all(MODULE, Files.readString(ROOT.resolve("pom.xml"))).toList())
            sources.addAll(files(module + "/src/main/java", ".java"));
        return sources.stream()
                .map(file -> file.toString().replaceAll(".*/src/main/java/|\\.java$", ""))
                .map(path -> path.replace('/', '.'))
                .flatMap(name -> Stream.of(name, simpleName(name)))
                .filter(name -> !listed.contains(name))
                .collect(toSet());
    }

    private static List<Path> files(String folder, String ending) throws IOException {
        if (!Files.exists(ROOT.resolve(folder))) return List.of();
        try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
            return files.filter(file -> file.toString().endsWith(ending)).toList();
        }
    }

    private static Stream<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }

    private static String simpleName(String fullName) {
        return fullName.substring(fullName.lastIndexOf('.') + 1);
    }

    private static boolean isOfJdk(String name) {
        return name.startsWith("java.") || name.startsWith("javax.");
    }

    private static boolean isInJavaBase(String name) {
        return Class.forName(Object.class.getModule(), name) != null;
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, PublicApiTest.class.getClassLoader());
    }
}
