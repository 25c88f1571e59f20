package io.capstan.postgres;

import io.capstan.sql.api.Offer;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A prepared text that holds no statement. Connection pools run it to test a connection.
enum EmptyStatement implements PreparedStatement, Portal {
    INSTANCE;

    @Override
    public List<SqlType> parameterTypes() {
        return List.of();
    }

    @Override
    public Optional<List<ResultColumn>> columns() {
        return Optional.empty();
    }

    @Override
    public boolean knowsColumns() {
        return true;
    }

    @Override
    public boolean isShort() {
        return true;
    }

    @Override
    public void offer(Consumer<Offer> then) {
        then.accept(Offer.COMPLETED);
    }

    @Override
    public Portal bind(@Nullable Object[] parameters) {
        return this;
    }

    @Override
    public void markLastBeforeSync() {}

    @Override
    public @Nullable Object @Nullable [] next() {
        return null;
    }

    @Override
    public String commandTag() {
        return "";
    }

    @Override
    public void close() {}
}
