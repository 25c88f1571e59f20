package io.capstan.junit;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Gives the tests of a class one [TestCluster], heals it after each test, and closes it after the
/// last. Rows stay from test to test. It works with JUnit 5 and 6.
///
/// Register it with `@ExtendWith`, or in a static field with `@RegisterExtension`. In a field that
/// is not static, it starts a cluster for each test. Tests that share a cluster must not run in
/// parallel.
public final class CapstanExtension
        implements BeforeAllCallback,
                BeforeEachCallback,
                AfterTestExecutionCallback,
                AfterEachCallback,
                AfterAllCallback,
                ParameterResolver {
    private final TestCluster.Builder settings;
    private @Nullable TestCluster cluster;

    /// The ids of the classes and the test that have begun and not ended; classes can be nested.
    private final Set<String> users = new HashSet<>();

    /// Three nodes without regions.
    public CapstanExtension() {
        this(TestCluster.builder());
    }

    public CapstanExtension(TestCluster.Builder settings) {
        this.settings = settings;
    }

    /// Starts the cluster at the first call, so a framework can ask for its URL before the tests
    /// begin.
    public synchronized TestCluster cluster() {
        if (cluster == null) cluster = settings.start();
        return cluster;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
    }

    /// Before the `@AfterEach` methods, which often delete rows.
    @Override
    public void afterTestExecution(ExtensionContext context) {
        cluster().heal();
    }

    /// Heals again, since a `@BeforeEach` method may have failed after a fault.
    @Override
    public synchronized void afterEach(ExtensionContext context) {
        leave(context);
        if (cluster != null) cluster.heal();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context);
    }

    private synchronized void enter(ExtensionContext context) {
        users.add(context.getUniqueId());
        cluster();
    }

    private synchronized void leave(ExtensionContext context) {
        users.remove(context.getUniqueId());
        if (!users.isEmpty() || cluster == null) return;
        cluster.close();
        cluster = null;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public TestCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster();
    }
}
