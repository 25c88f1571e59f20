package io.capstan.acceptance.process;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.acceptance.RepositoryRoot;
import io.capstan.acceptance.Unchecked;
import io.capstan.cli.Capstan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// A version of the program. `scripts/released.sh` builds an earlier one on first use, which takes
/// minutes. A test is skipped if the repository's history does not reach back to it.
public enum Release {
    V0_1("c1a7df7"),
    V0_2("ec40080"),
    V0_3("2f89bec3"),
    V0_4("46a478436"),
    V0_5("686a6bf5e"),
    CURRENT("HEAD");

    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final Map<Release, String> CLASS_PATHS =
            new ConcurrentHashMap<>(Map.of(CURRENT, System.getProperty("java.class.path")));

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    public String classPath() {
        return CLASS_PATHS.computeIfAbsent(this, _ -> Unchecked.get(this::build));
    }

    private String build() throws IOException {
        Process script =
                new ProcessBuilder(
                                "bash",
                                "-c",
                                "root=$PWD; . scripts/released.sh; released_capstan " + commit)
                        .directory(RepositoryRoot.path().toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        String launcher = script.inputReader().readAllAsString().strip();
        OtherPrograms.require("the release " + commit, !launcher.isEmpty());
        Path builds = Path.of(launcher).resolveSibling(".capstan");
        String current = Files.readString(builds.resolve("current")).strip();
        return Files.readString(builds.resolve(current, "classpath")).strip();
    }

    ProcessBuilder command(List<String> jvmOptions, List<String> words) {
        ProcessBuilder builder =
                new ProcessBuilder(
                        JAVA,
                        "-Dcapstan.shortLived=true",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow");
        builder.command().addAll(jvmOptions);
        builder.command().addAll(List.of("-cp", classPath(), Capstan.class.getName()));
        builder.command().addAll(words);
        return builder;
    }
}
