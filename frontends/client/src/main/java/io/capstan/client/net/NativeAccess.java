package io.capstan.client.net;

/// Whether the client may load Netty's native transport. From Java 24 on, the JVM prints a warning
/// about that unless it runs with `--enable-native-access`; the client then uses the JDK's sockets.
final class NativeAccess {
    private static final int FIRST_JAVA_THAT_WARNS = 24;

    private NativeAccess() {}

    static boolean isAllowedFor(Class<?> type) {
        if (Runtime.version().feature() < FIRST_JAVA_THAT_WARNS) return true;
        try {
            // In Java 21, for which the client is compiled, the method is only a preview.
            return Boolean.TRUE.equals(
                    Module.class.getMethod("isNativeAccessEnabled").invoke(type.getModule()));
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }
}
