package io.capstan.sql.session;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.session.setting.CatalogSetting;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.SettingDefinition;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.system.SystemSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// SET, RESET and SHOW.
record SettingCommands(SessionContext context) {
    void set(Command.Set set) {
        if (set.local() && !context.routines().isRunning())
            TransactionCommands.warnOutsideBlock(context, "SET LOCAL");
        context.settings().set(set.name(), set.values().isEmpty() ? null : value(set), set.local());
    }

    static String value(Command.Set set) {
        SettingDefinition setting = Setting.find(set.name()).orElse(null);
        if (setting == Setting.SEARCH_PATH)
            return set.values().stream().map(Identifiers::quote).collect(Collectors.joining(", "));
        if (setting != Setting.DATE_STYLE && set.values().size() > 1)
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE, "SET %s takes only one argument", set.name());
        return String.join(", ", set.values());
    }

    /// Resets one setting, or all if `name` is null.
    void reset(@Nullable String name) {
        if (name == null) context.settings().resetAll();
        else context.settings().set(name, null, false);
    }

    /// Shows one setting, or all if `name` is null.
    Plan show(@Nullable String name) {
        CatalogSetting ofCatalog = CatalogSetting.find(name).orElse(null);
        if (ofCatalog != null)
            return new Plan.Described(
                    Plan.textColumns(ofCatalog.sqlName()),
                    Optional.empty(),
                    _ -> valueOf(ofCatalog));
        var columns =
                name == null
                        ? Plan.textColumns("name", "setting", "description")
                        : Plan.textColumns(Settings.canonicalName(name));
        return new Plan.Described(
                columns, Optional.empty(), _ -> StatementResult.of("SHOW", rows(name)));
    }

    private StatementResult valueOf(CatalogSetting setting) {
        String value =
                switch (setting) {
                    case EARLIER_RULES -> context.access().hasEarlierRules() ? "on" : "off";
                    case PUBLIC_KEY_VALUE_TABLES ->
                            context.names().hasKeyValueTablesInPublic() ? "on" : "off";
                    case ON_PARTITION ->
                            OnPartition.continues(context.names().catalog())
                                    ? OnPartition.CONTINUE
                                    : OnPartition.REFUSE;
                    case STAMPS -> String.join(", ", OnPartition.stamps(context.names().catalog()));
                };
        List<@Nullable Object[]> rows = new ArrayList<>();
        rows.add(new Object[] {value});
        return StatementResult.of("SHOW", rows);
    }

    List<SystemSession.Setting> all() {
        return Setting.all().stream()
                .map(setting ->
                        new SystemSession.Setting(
                                setting.sqlName(),
                                setting.withoutUnit(context.settings().get(setting)),
                                setting.unit().orElse(null),
                                setting.description(),
                                new SystemSession.AcceptedValues(
                                        setting.isReadOnly(),
                                        setting.typeName(),
                                        setting.bounds(),
                                        setting.choices()),
                                setting.withoutUnit(setting.initialValue()),
                                setting.withoutUnit(context.settings().resetValue(setting)),
                                context.settings().source(setting)))
                .toList();
    }

    private List<@Nullable Object[]> rows(@Nullable String name) {
        List<@Nullable Object[]> rows = new ArrayList<>();
        if (name != null) rows.add(new Object[] {context.settings().get(name)});
        else
            Setting.all()
                    .forEach(setting ->
                            rows.add(
                                    new Object[] {
                                        setting.sqlName(),
                                        context.settings().get(setting),
                                        setting.description()
                                    }));
        return rows;
    }
}
