package io.capstan.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.ClientCore;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.id.NodeId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests which classes a mutant shares with the original code.
class MutantClassLoaderTest {
    @Test
    void modulesThatCannotReferToTheMutantAreShared() throws ClassNotFoundException {
        assertThat(isShared(NodeId.class, "storage")).isTrue();
        assertThat(isShared(ClientCore.class, "storage")).isTrue();
    }

    @Test
    void theMutatedModuleAndThoseThatImportItAreLoadedAgain() throws ClassNotFoundException {
        assertThat(isShared(ClientCore.class, "client")).isFalse();
        assertThat(isShared(MutantProbe.class, "client")).isFalse();
        assertThat(isShared(ClientCore.class, "core")).isFalse();
    }

    @Test
    void aMutantOfTheClientFindsItsOwnGateways() throws ReflectiveOperationException {
        var loader =
                new MutantClassLoader(
                        Map.of("io.capstan.client.Mutated", new byte[0]),
                        getClass().getClassLoader());
        Object found =
                loader.loadClass(GatewayKind.class.getName())
                        .getMethod("keeping", String.class, boolean.class)
                        .invoke(null, "redis.0", true);
        assertThat((Optional<?>) found).isPresent();
        assertThat(isShared(NodeId.class, "client.gateway")).isFalse();
    }

    private static boolean isShared(Class<?> type, String mutatedModule)
            throws ClassNotFoundException {
        var mutated = Map.of("io.capstan." + mutatedModule + ".Mutated", new byte[0]);
        return new MutantClassLoader(mutated, type.getClassLoader()).loadClass(type.getName())
                == type;
    }
}
