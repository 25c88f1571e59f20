package io.capstan.sqlsim.process;

import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.table.transaction.Database;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Predicate;

/// A store that throws what nobody expects, as a defect of the engine would.
final class DefectiveStore {
    static final class InjectedDefect extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private DefectiveStore() {}

    /// `fails` decides for each transaction that begins. It is told whether that is a session's.
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    static KvDatabase over(KvDatabase store, Predicate<Boolean> fails) {
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    if (method.getName().equals("equals")) return proxy == arguments[0];
                    if (method.getName().equals("begin")
                            && fails.test(
                                    !(arguments[arguments.length - 1]
                                            instanceof Database.LockTimeout)))
                        throw new InjectedDefect();
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getTargetException();
                    }
                };
        return (KvDatabase)
                Proxy.newProxyInstance(
                        KvDatabase.class.getClassLoader(),
                        new Class<?>[] {KvDatabase.class},
                        handler);
    }
}
