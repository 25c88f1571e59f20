package io.capstan.acceptance.live;

import io.capstan.acceptance.Unchecked;
import io.capstan.acceptance.process.Release;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A program that was written for the first release compiles and runs with today's client: on this
/// Java, and on Java 21 if `JAVA21_HOME` names one.
final class FirstClientIT extends LiveFixture {
    @Test
    void itRunsWithoutJvmOptionsAndWithoutAWarning() {
        found(3);
        createTable("demo", "");
        createTable("baskets", "--replication quorum --conflict siblings");
        ClientProgram program = ClientProgram.compile(cluster, "FirstClient", clientLibraries());
        program.startWith(List.of(Release.JAVA)).succeeds().isEqualTo("all kept\n");
        String java21 = System.getenv("JAVA21_HOME");
        if (java21 != null)
            program.startWith(List.of(java21 + "/bin/java")).succeeds().isEqualTo("all kept\n");
    }

    private static String clientLibraries() {
        Stream<String> own =
                Stream.of(Bytes.class, CapstanClient.class)
                        .map(type ->
                                Path.of(
                                                Unchecked.get(
                                                        type.getProtectionDomain()
                                                                        .getCodeSource()
                                                                        .getLocation()
                                                                ::toURI))
                                        .toString());
        Stream<String> others =
                Stream.of(Release.CURRENT.classPath().split(File.pathSeparator))
                        .filter(jar -> jar.matches(".*/(netty|jspecify)-[^/]*"));
        return Stream.concat(own, others).collect(Collectors.joining(File.pathSeparator));
    }
}
