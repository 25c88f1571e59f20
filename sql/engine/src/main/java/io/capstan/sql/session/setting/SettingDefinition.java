package io.capstan.sql.session.setting;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Optional;

/// A built-in setting: a [Setting], or a [TuningSetting] that has no effect.
public sealed interface SettingDefinition permits Setting, TuningSetting {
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

    private Optional<Amount> amount() {
        SettingType type =
                switch (this) {
                    case Setting setting -> setting.type();
                    case TuningSetting setting -> setting.type();
                };
        return type instanceof Amount amount && !amount.unit().equals(Unit.NONE)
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
