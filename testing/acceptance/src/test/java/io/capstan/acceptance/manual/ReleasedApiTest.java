package io.capstan.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.acceptance.RepositoryRoot;
import japicmp.cli.JApiCli.ClassPathMode;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.output.OutputFilter;
import japicmp.output.incompatible.IncompatibleErrorOutput;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Programs written for the releases still compile and link: compares the [PublicApi] with that of
/// each release in the repository's history. `docs/use/client.md` says how it may change.
@Tag("slow")
class ReleasedApiTest {
    private static final String SOURCES = "/src/main/java/";
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir Path folder;

    /// japicmp accepts a new component if the former constructor stays, and a new case. But a
    /// record pattern, or a switch without a default, no longer compiles then.
    @ParameterizedTest
    @ValueSource(strings = {"ec40080", "2f89bec3", "46a478436", "686a6bf5e"})
    void theApiKeepsItsSignaturesComponentsAndCases(String release) throws Exception {
        unpackSources(release);
        List<String> names =
                PublicApi.listedNames().stream()
                        .filter(name -> Files.exists(sourceOf(name)))
                        .toList();
        assertThat(names).isNotEmpty();
        Path classes = compile(names);

        compareSignatures(classes, PublicApi.listedNames());
        try (URLClassLoader released = loaderOf(classes)) {
            for (String name : names) {
                for (Class<?> old : withNested(released.loadClass(name)).toList()) {
                    Class<?> now = Class.forName(old.getName());
                    if (old.isRecord())
                        assertThat(components(now)).as(now.getName()).isEqualTo(components(old));
                    // The release after that one had further cases already.
                    if (!release.equals("ec40080"))
                        assertThat(cases(now)).as(now.getName()).isEqualTo(cases(old));
                }
            }
        }
    }

    @Test
    void aRemovedMethodIsFound() throws Exception {
        List<String> names = List.of("io.capstan.core.Bytes");
        Path source = sourceOf(names.getFirst());
        Files.createDirectories(source.getParent());
        Files.writeString(
                source,
                "package io.capstan.core; public final class Bytes { public void gone() {} }");
        Path classes = compile(names);

        assertThatThrownBy(() -> compareSignatures(classes, names))
                .hasMessageContaining("gone():METHOD_REMOVED");
    }

    private Path sourceOf(String name) {
        return folder.resolve(name.replace('.', '/') + ".java");
    }

    private void unpackSources(String release) throws IOException, InterruptedException {
        Path archive = folder.resolve("sources.zip");
        Process git =
                new ProcessBuilder(
                                "git",
                                "archive",
                                "-0",
                                "-o",
                                archive.toString(),
                                release,
                                "*" + SOURCES + "*")
                        .directory(RepositoryRoot.path().toFile())
                        .start();
        assertThat(git.waitFor())
                .as(
                        "the history must have commit %s; in a shallow clone, run `git fetch --unshallow`",
                        release)
                .isZero();
        try (var zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) continue;
                Path file = folder.resolve(entry.getName().split(SOURCES, 2)[1]);
                Files.createDirectories(file.getParent());
                Files.write(file, zip.readAllBytes());
            }
        }
    }

    /// Compiles these types, and the unpacked sources that they need.
    private Path compile(List<String> names) {
        Path classes = folder.resolve("classes");
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-nowarn", "-Xprefer:source"));
        arguments.addAll(
                List.of(
                        "-cp",
                        CLASS_PATH,
                        "-sourcepath",
                        folder.toString(),
                        "-d",
                        classes.toString()));
        names.forEach(name -> arguments.add(sourceOf(name).toString()));
        runTool("javac", arguments.toArray(String[]::new));
        return classes;
    }

    /// A name includes its nested types, but not a supertype that is not public:
    /// `FormerNamesProgram` calls the methods of the only such one.
    private void compareSignatures(Path classes, List<String> names) throws Exception {
        Options options = Options.newDefault();
        options.addIncludeFromArgument(Optional.of(String.join(";", names)), false);
        options.setErrorOnBinaryIncompatibility(true);
        options.setErrorOnSourceIncompatibility(true);
        options.setClassPathMode(ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(Optional.of(classes + File.pathSeparator + CLASS_PATH));
        options.setNewClassPath(Optional.of(CLASS_PATH));
        var comparator = new JarArchiveComparator(JarArchiveComparatorOptions.of(options));
        List<Path> modules = new ArrayList<>();
        for (String name : names)
            modules.add(
                    Path.of(
                            Class.forName(name)
                                    .getProtectionDomain()
                                    .getCodeSource()
                                    .getLocation()
                                    .toURI()));
        var changes =
                comparator.compare(
                        List.of(archiveOf(classes)),
                        modules.stream().distinct().map(this::archiveOf).toList());
        new OutputFilter(options).filter(changes); // only what programs can see
        new IncompatibleErrorOutput(options, changes, comparator).generate();
    }

    private JApiCmpArchive archiveOf(Path classes) {
        if (!Files.isDirectory(classes)) return new JApiCmpArchive(classes.toFile(), "");
        Path jar = folder.resolve(UUID.randomUUID() + ".jar");
        runTool("jar", "-c0f", jar.toString(), "-C", classes.toString(), ".");
        return archiveOf(jar);
    }

    private static void runTool(String name, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter printer = new PrintWriter(output, true);
        int code = ToolProvider.findFirst(name).orElseThrow().run(printer, printer, arguments);
        assertThat(code).as("%s", output).isZero();
    }

    private static URLClassLoader loaderOf(Path classes) throws IOException {
        List<URL> path = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (String entry : CLASS_PATH.split(File.pathSeparator, -1))
            path.add(Path.of(entry).toUri().toURL());
        return new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static Stream<Class<?>> withNested(Class<?> type) {
        return Stream.concat(
                Stream.of(type),
                Arrays.stream(type.getDeclaredClasses())
                        .filter(PublicApi::isPublic)
                        .flatMap(ReleasedApiTest::withNested));
    }

    private static List<String> components(Class<?> record) {
        return Arrays.stream(record.getRecordComponents())
                .map(part -> part.getGenericType() + " " + part.getName())
                .toList();
    }

    private static List<String> cases(Class<?> type) {
        if (type.isEnum())
            return Arrays.stream(type.getEnumConstants())
                    .map(constant -> ((Enum<?>) constant).name())
                    .toList();
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).map(Class::getName).toList()
                : List.of();
    }
}
