package io.capstan.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Loads a second, separate set of Capstan classes in this JVM: the mutated ones as given, all
/// others from their original class files.
///
/// Modules that cannot refer to a mutated class come from the parent, because the JVM has already
/// compiled them to machine code. They have no static state that one run could leave to the next.
final class MutantClassLoader extends ClassLoader {
    private static final String CAPSTAN = "io.capstan.";
    private static final String CORE = "core";
    private static final String KERNEL = "kernel";

    /// The modules that import no other than `core` and `kernel`; `ArchitectureTest` enforces that.
    private static final Set<String> BASE_MODULES =
            Set.of(
                    CORE,
                    KERNEL,
                    "placement",
                    "membership",
                    "storage",
                    "replication",
                    "checker",
                    "client");

    /// `core` finds these classes as a service, so a change of one concerns all modules.
    private static final String GATEWAYS = "io.capstan.client.gateway.";

    private final List<String> mutatedModules;
    private final Map<String, byte[]> mutated;

    MutantClassLoader(Map<String, byte[]> mutated, ClassLoader parent) {
        super("mutant", parent);
        this.mutated = Map.copyOf(mutated);
        mutatedModules =
                mutated.keySet().stream()
                        .map(name -> name.startsWith(GATEWAYS) ? CORE : moduleOf(name))
                        .toList();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(CAPSTAN) || isUnaffected(moduleOf(name)))
            return super.loadClass(name, resolve);
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : define(name);
        }
    }

    private boolean isUnaffected(String module) {
        return BASE_MODULES.contains(module)
                && !mutatedModules.contains(module)
                && !mutatedModules.contains(CORE)
                && !mutatedModules.contains(KERNEL);
    }

    private static String moduleOf(String className) {
        return className.split("\\.", 4)[2];
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        byte[] file = mutated.get(name);
        if (file == null) file = original(name);
        return defineClass(name, file, 0, file.length);
    }

    private byte[] original(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) throw new ClassNotFoundException(name);
            return in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
