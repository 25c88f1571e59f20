package io.capstan.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.serving.cluster.NodeBusy;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// A gateway whose threads take no more work.
class BusyLoginTest {
    private boolean isBusy;

    @Test
    void aPasswordThatCannotBeCheckedIsNotCalledWrong() {
        var etcd =
                new SimulatedEtcd(
                        1, node -> new EtcdGateway(withBusyThreads(node), () -> 0), _ -> {});
        String root = "{\"name\":\"root\",\"password\":\"p\",\"user\":\"root\",\"role\":\"root\"}";
        for (String path : List.of("user/add", "role/add", "user/grant", "enable", "authenticate"))
            assertThat(etcd.post("auth/" + path, root).status()).isEqualTo(200);
        isBusy = true;
        assertThat(etcd.post("auth/authenticate", root).body().utf8()).endsWith("\"code\":14}");
    }

    private GatewayNode withBusyThreads(GatewayNode node) {
        Supplier<Bytes> refusal =
                () -> {
                    throw new NodeBusy();
                };
        GatewayLoop loop =
                proxy(
                        GatewayLoop.class,
                        (_, method, arguments) -> {
                            if (isBusy && method.getName().equals("offload"))
                                arguments[0] = refusal;
                            return method.invoke(node.loop(), arguments);
                        });
        return proxy(
                GatewayNode.class,
                (_, method, arguments) ->
                        method.getName().equals("loop") ? loop : method.invoke(node, arguments));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
