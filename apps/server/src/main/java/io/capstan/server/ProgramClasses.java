package io.capstan.server;

import java.io.File;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/// Loads every class that a node may ever need, so that the program's files can be replaced while
/// it runs. The JVM loads a class when it is first used, from where the jar had it at the start:
/// after an upgrade that wrote over the jars, a node could neither hand over nor end.
public final class ProgramClasses {
    /// Set for the nodes of tests, whose files are never replaced: it saves them this work.
    private static final String SHORT_LIVED_PROPERTY = "capstan.shortLived";

    private static final String SUFFIX = ".class";

    /// Packages that only commands use, and S3's library. They have more classes than a whole node.
    private static final List<String> LEFT_OUT =
            List.of(
                    "io/capstan/bench/",
                    "io/capstan/gatewaysim/",
                    "io/capstan/operatorsim/",
                    "io/capstan/sim/",
                    "io/capstan/sqlsim/",
                    "io/capstan/verify/",
                    "org/bouncycastle/",
                    "org/checkerframework/",
                    "org/jline/",
                    "org/postgresql/",
                    "software/amazon/");

    /// How the jars begin that a node needs to hand over and end. They are loaded first.
    private static final List<String> FIRST_JARS =
            List.of(
                    "picocli",
                    "capstan-cli",
                    "capstan-server",
                    "capstan-node",
                    "capstan-core",
                    "capstan-kernel",
                    "capstan-replication",
                    "capstan-storage",
                    "capstan-serving",
                    "capstan-console",
                    "netty",
                    "rocksdb");

    private ProgramClasses() {}

    /// On a thread of its own; it takes several seconds of one core.
    public static void loadInBackground() {
        if (Boolean.getBoolean(SHORT_LIVED_PROPERTY)) return;
        Thread.ofPlatform()
                .daemon()
                .name("capstan-classes")
                .start(() -> loadFrom(System.getProperty("java.class.path", "")));
    }

    /// Returns how many were loaded.
    static int loadFrom(String classPath) {
        return Stream.of(classPath.split(File.pathSeparator, -1))
                .map(File::new)
                .filter(File::isFile)
                .sorted(Comparator.comparingLong(ProgramClasses::rank))
                .mapToInt(ProgramClasses::loadJar)
                .sum();
    }

    private static long rank(File jar) {
        return FIRST_JARS.stream().takeWhile(name -> !jar.getName().startsWith(name)).count();
    }

    private static int loadJar(File jar) {
        int loaded = 0;
        try (JarFile open = new JarFile(jar)) {
            for (JarEntry entry : (Iterable<JarEntry>) open.stream()::iterator)
                if (entry.getName().endsWith(SUFFIX) && load(entry.getName())) loaded++;
        } catch (IOException e) {
            System.getLogger("capstan.node")
                    .log(
                            System.Logger.Level.WARNING,
                            "{0} cannot be read; restart the node before its files are replaced:"
                                    + " {1}",
                            jar,
                            e);
        }
        return loaded;
    }

    /// False for what is no class of a node: descriptions of modules, classes for other JVMs, and
    /// those that need a library which is not there.
    private static boolean load(String file) {
        if (file.startsWith("META-INF/") || file.endsWith("-info.class")) return false;
        if (LEFT_OUT.stream().anyMatch(file::startsWith)) return false;
        String name = file.substring(0, file.length() - SUFFIX.length()).replace('/', '.');
        try {
            Class.forName(name, false, ProgramClasses.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }
}
