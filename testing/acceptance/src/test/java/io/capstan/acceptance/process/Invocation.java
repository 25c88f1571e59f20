package io.capstan.acceptance.process;

import io.capstan.verify.live.host.HostNetwork;
import java.util.List;
import java.util.stream.Stream;

/// A `capstan` command that has not started yet.
public record Invocation(ProcessCluster cluster, Release release, List<String> words) {
    Invocation with(Object... more) {
        return new Invocation(
                cluster,
                release,
                Stream.concat(words.stream(), Stream.of(more).map(Object::toString)).toList());
    }

    Invocation of(Release other) {
        return new Invocation(cluster, other, words);
    }

    Invocation as(String user) {
        return cluster.credentials(user).password().isEmpty()
                ? with("--user", user)
                : with("--user", user, "--password-file", cluster.passwordFile());
    }

    Invocation against(String servers) {
        return with("--server", servers).with(cluster.certificateOptions().toArray());
    }

    /// Starts it in this JVM, unless it is of an earlier release, or is `capstan feed`, which
    /// writes straight to the standard output of its process.
    public RunningCommand start() {
        return release == Release.CURRENT && !words.getFirst().equals("feed")
                ? RunningCommand.inThread(cluster, words)
                : spawn();
    }

    /// Starts it as a process, which can be given input and be killed.
    public RunningCommand spawn(String... jvmOptions) {
        return RunningCommand.inProcess(cluster, String.join(" ", words), builder(jvmOptions));
    }

    public ProcessBuilder builder(String... jvmOptions) {
        return cluster.builder(HostNetwork.CLIENTS, release, List.of(jvmOptions), words);
    }
}
