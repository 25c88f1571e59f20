package io.capstan.core.gateway;

import io.capstan.core.Internal;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/// The gateways of this program. They lie above the database, so it finds them as a service on its
/// class path.
@Internal
public final class Gateways {
    private static final int PROGRAMS_OF_EACH = 16;

    public static final List<GatewayTraits> ALL =
            ServiceLoader.load(GatewayProvider.class, Gateways.class.getClassLoader()).stream()
                    .<GatewayTraits>flatMap(provider -> provider.get().gateways().stream())
                    .toList();

    private Gateways() {}

    public static Optional<GatewayTraits> claiming(String name) {
        for (GatewayTraits each : ALL) if (each.claims(name)) return Optional.of(each);
        return Optional.empty();
    }

    /// All tables of gateways have `partitioning=prefix`, which came with the first gateways. So an
    /// older table with such a name stays what it was.
    public static Optional<GatewayTraits> keeping(String table, boolean keepsPrefixes) {
        return keepsPrefixes ? claiming(table) : Optional.empty();
    }

    /// The gateway without which no table could have this name.
    public static Optional<GatewayTraits> reserving(String name) {
        return name.contains(":")
                ? claiming(name)
                        .filter(its ->
                                name.matches(its.word() + "(-own)?:[^:]*")
                                        && its.isDataName(its.word() + ":"))
                : Optional.empty();
    }

    /// The name as the rules for the characters of names must see it.
    public static String withoutReservedColon(String name) {
        return reserving(name).isPresent() ? name.replace(':', '.') : name;
    }

    public static Optional<GatewayTraits> ofProgram(int kind) {
        for (GatewayTraits each : ALL)
            if (kind >= each.firstProgram() && kind < each.firstProgram() + PROGRAMS_OF_EACH)
                return Optional.of(each);
        return Optional.empty();
    }
}
