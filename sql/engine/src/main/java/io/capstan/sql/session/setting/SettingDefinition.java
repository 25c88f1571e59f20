package io.capstan.sql.session.setting;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.Optional;

/// A built-in setting: a [Setting], a [ServerSetting], or a [TuningSetting] that has no effect.
public sealed interface SettingDefinition permits Setting, ServerSetting, TuningSetting {
    String sqlName();

    String initialValue();

    String description();

    /// Returns the value as SHOW prints it, or throws if it is not accepted.
    String normalize(String value);

    /// The unit of a plain number, such as `ms`.
    default Optional<String> unit() {
        return amount().map(amount -> amount.unit().name());
    }

    /// A value such as `30s` as a number of [#unit].
    default String withoutUnit(String value) {
        return amount().map(amount -> amount.print(amount.parse(this, value))).orElse(value);
    }

    default boolean isReadOnly() {
        return false;
    }

    /// `pg_settings.vartype`.
    default String typeName() {
        if (accepted() instanceof Amount amount) return amount.whole() ? "integer" : "real";
        if (!choices().isEmpty()) return "enum";
        return initialValue().matches("on|off")
                ? "bool"
                : initialValue().matches("\\d+") ? "integer" : "string";
    }

    /// Empty unless it takes one of a few words.
    default List<String> choices() {
        return accepted() instanceof SettingType.Choice choice ? choice.words() : List.of();
    }

    /// The least and the greatest value of an amount; else empty.
    default List<String> bounds() {
        return accepted() instanceof Amount amount
                ? List.of(amount.print(amount.min()), amount.print(amount.max()))
                : List.of();
    }

    private SettingType accepted() {
        return switch (this) {
            case Setting setting -> setting.type();
            case ServerSetting setting -> setting.type();
            case TuningSetting setting -> setting.type();
        };
    }

    private Optional<Amount> amount() {
        return accepted() instanceof Amount amount && !amount.unit().equals(Unit.NONE)
                ? Optional.of(amount)
                : Optional.empty();
    }

    default SqlException invalid(String value) {
        return SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "invalid value for parameter \"%s\": \"%s\"",
                sqlName(),
                value);
    }

    default SqlException cannotChange() {
        return SqlErrors.of(
                SqlState.CANT_CHANGE_RUNTIME_PARAM,
                "parameter \"%s\" cannot be changed",
                sqlName());
    }

    default SqlException unsupported(String value) {
        return SqlException.unsupported(sqlName() + " = '" + value + "'").withDetail(description());
    }
}
