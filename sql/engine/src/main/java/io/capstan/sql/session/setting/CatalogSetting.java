package io.capstan.sql.session.setting;

import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.schema.compat.PublicKeyValueTables;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings of a database that are part of its catalog, so that open sessions and feeds follow
/// them too. No session or role has a value of its own.
public enum CatalogSetting {
    EARLIER_RULES(EarlierRules.SETTING),
    PUBLIC_KEY_VALUE_TABLES(PublicKeyValueTables.SETTING),
    ON_PARTITION(OnPartition.SETTING),
    STAMPS(OnPartition.STAMPS_SETTING);

    private final String sqlName;

    CatalogSetting(String sqlName) {
        this.sqlName = sqlName;
    }

    public static Optional<CatalogSetting> find(@Nullable String name) {
        return Stream.of(values()).filter(each -> each.sqlName.equalsIgnoreCase(name)).findFirst();
    }

    public String sqlName() {
        return sqlName;
    }
}
