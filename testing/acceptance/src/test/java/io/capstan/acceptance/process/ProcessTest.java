package io.capstan.acceptance.process;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/// Marks a class whose tests start real processes. A test and its `@BeforeEach` methods get one new
/// [ProcessCluster] as a parameter; that of a `@BeforeAll` method lasts for the whole class.
///
/// The hash of its name gives a test's nodes one loop or eight. `-Dcapstan.test.loops=N` sets the
/// number for all tests.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("process")
@Tag("slow")
@ExtendWith(ProcessTest.Clusters.class)
public @interface ProcessTest {
    /// Creates the clusters, closes them, and prints their logs after a failure.
    final class Clusters extends TypeBasedParameterResolver<ProcessCluster> {
        @Override
        public ProcessCluster resolveParameter(ParameterContext parameter, ExtensionContext test) {
            ExtensionContext.Store store =
                    test.getStore(
                            ExtensionContext.Namespace.create(Clusters.class, test.getUniqueId()));
            if (store.get("cluster") instanceof ProcessCluster known) return known;
            int drawn = test.getUniqueId().hashCode() % 2 == 0 ? 1 : 8;
            ProcessCluster cluster =
                    new ProcessCluster(Integer.getInteger("capstan.test.loops", drawn));
            AutoCloseable logs =
                    () -> test.getExecutionException().ifPresent(_ -> cluster.printLogs());
            store.put("cluster", cluster);
            store.put("logs", logs);
            return cluster;
        }
    }
}
