package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.acceptance.Unchecked;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.Release;
import io.capstan.acceptance.process.RunningCommand;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/// A program of `scripts/live/clients`, compiled for Java 21 against some release's client.
record ClientProgram(ProcessCluster cluster, String name, String classPath) {
    static ClientProgram compile(ProcessCluster cluster, String name, String libraries) {
        Path classes = Unchecked.get(() -> Files.createTempDirectory(cluster.folder(), name));
        Path source = RepositoryRoot.path().resolve("scripts/live/clients", name + ".java");
        int code =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "--release",
                                "21",
                                "-nowarn",
                                "-proc:none",
                                "-cp",
                                libraries,
                                "-d",
                                classes.toString(),
                                source.toString());
        assertThat(code).as("the compiler's exit code").isZero();
        return new ClientProgram(cluster, name, libraries + File.pathSeparator + classes);
    }

    /// The addresses of the nodes follow the arguments.
    RunningCommand start(Object... arguments) {
        return startWith(
                List.of(Release.JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"), arguments);
    }

    RunningCommand startWith(List<String> java, Object... arguments) {
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of("-cp", classPath, name));
        for (Object argument : arguments) command.add(argument.toString());
        cluster.members().forEach(node -> command.add(node.address()));
        return RunningCommand.inProcess(cluster, name, new ProcessBuilder(command));
    }
}
