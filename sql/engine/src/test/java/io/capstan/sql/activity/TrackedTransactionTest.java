package io.capstan.sql.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.store.KvTransaction;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TrackedTransactionTest {
    /// An inherited default method would silently bypass what the real store does instead.
    @Test
    void everyCallReachesTheStore() {

        assertThat(inherited(TrackedTransaction.class, KvTransaction.class))
                .containsExactly("lock");
    }

    private static List<String> inherited(Class<?> wrapper, Class<?> port) {
        return Stream.of(wrapper.getMethods())
                .filter(method -> method.getDeclaringClass() == port)
                .map(Method::getName)
                .toList();
    }
}
