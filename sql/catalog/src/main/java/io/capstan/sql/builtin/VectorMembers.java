package io.capstan.sql.builtin;

import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.extension.VectorFunctions;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;

/// The functions and operators of the extension `vector`. Shards run them too.
///
/// A session has them only while the extension is installed, which needs `Feature.VECTORS`. So no
/// program that calls one reaches a node that lacks them.
public final class VectorMembers {
    static final FunctionCatalog CATALOG =
            ExtensionMembers.withComparisons(VectorFunctions.TYPES).with(VectorFunctions::register);

    private VectorMembers() {}

    public static Optional<ResolvedCall> find(String name, List<SqlType> arguments) {
        return CATALOG.find(name, arguments);
    }
}
