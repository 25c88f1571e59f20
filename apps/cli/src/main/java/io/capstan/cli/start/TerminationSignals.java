package io.capstan.cli.start;

import java.lang.reflect.Proxy;
import java.util.List;

/// Handles the signals that ask a process to stop: SIGTERM and SIGINT.
///
/// By default the JVM runs its shutdown hooks and exits with a code above 128. But a node that has
/// handed over its leaderships has stopped successfully, and a second signal must stop the process
/// at once. This needs `sun.misc.Signal`. The compiler warns about direct use, so this class uses
/// reflection; if the class is missing, the JVM's default stays.
final class TerminationSignals {
    private static final List<String> ENDING = List.of("TERM", "INT");

    private TerminationSignals() {}

    /// Runs `action` on a separate thread at each of these signals.
    static void onSignal(Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object ours =
                    Proxy.newProxyInstance(
                            TerminationSignals.class.getClassLoader(),
                            new Class<?>[] {handler},
                            (proxy, method, args) ->
                                    switch (method.getName()) {
                                        case "handle" -> {
                                            action.run();
                                            yield null;
                                        }
                                        case "equals" -> isSame(proxy, args[0]);
                                        case "hashCode" -> System.identityHashCode(proxy);
                                        default -> "asked to end";
                                    });
            for (String name : ENDING)
                signal.getMethod("handle", signal, handler)
                        .invoke(null, signal.getConstructor(String.class).newInstance(name), ours);
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            System.getLogger("capstan.start")
                    .log(System.Logger.Level.DEBUG, "signals are left to the JVM", e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a proxy is equal to itself alone
    private static boolean isSame(Object one, Object other) {
        return one == other;
    }
}
