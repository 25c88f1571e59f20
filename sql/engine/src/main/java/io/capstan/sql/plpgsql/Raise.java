package io.capstan.sql.plpgsql;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.type.ValueLimits;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// RAISE: a notice for the client, or an error.
///
/// @param severity null for EXCEPTION
/// @param condition the name or code that was given instead of a format
record Raise(
        Notice.@Nullable Severity severity,
        @Nullable String condition,
        @Nullable String format,
        List<EmbeddedExpression> arguments,
        List<Option> options)
        implements Step {
    private enum Field {
        ERRCODE,
        MESSAGE,
        DETAIL,
        HINT,
        COLUMN,
        CONSTRAINT,
        DATATYPE,
        TABLE,
        SCHEMA
    }

    private record Option(Field field, EmbeddedExpression value) {}

    static Step compile(Compilation unit) {
        Source in = unit.in;
        in.expect("raise");
        if (in.at(";")) return Raise::again;
        Notice.Severity severity =
                !in.accept("exception") && in.at("debug", "log", "info", "notice", "warning")
                        ? Notice.Severity.valueOf(in.next().value().toUpperCase(Locale.ROOT))
                        : null;
        String format = in.current().kind() == Lexeme.Kind.STRING ? in.next().value() : null;
        String condition = format == null && !in.at("using") ? condition(in) : null;
        List<EmbeddedExpression> arguments =
                format != null && in.accept(",")
                        ? DynamicStatement.arguments(unit, ";", ",", "using")
                        : List.of();
        long places =
                format == null ? 0 : format.replace("%%", "").chars().filter(c -> c == '%').count();
        if (places != arguments.size())
            throw SqlErrors.of(
                    SqlState.SYNTAX_ERROR,
                    "too %s parameters specified for RAISE",
                    places > arguments.size() ? "few" : "many");
        List<Option> options = new ArrayList<>();
        for (boolean more = in.accept("using"); more; more = in.accept(","))
            options.add(option(unit));
        return new Raise(severity, condition, format, arguments, options);
    }

    private static String condition(Source in) {
        Lexeme first = in.current();
        String code = Conditions.read(in).getFirst();
        return first.syntax().equals("sqlstate") ? code : first.value();
    }

    private static Option option(Compilation unit) {
        Source in = unit.in;
        Field field =
                Stream.of(Field.values())
                        .filter(known -> in.syntax().equalsIgnoreCase(known.name()))
                        .findFirst()
                        .orElseThrow(() -> in.errorHere("unrecognized RAISE statement option"));
        in.next();
        if (!in.accept("=", ":=")) throw in.errorHere("syntax error, expected \"=\"");
        return new Option(field, unit.expression(";", ","));
    }

    private static Jump again(Activation call) {
        if (call.handled != null) throw call.handled;
        throw new SqlException(
                SqlState.STACKED_DIAGNOSTICS_ACCESSED_WITHOUT_ACTIVE_HANDLER,
                "RAISE without parameters cannot be used outside an exception handler");
    }

    @Override
    public @Nullable Jump run(Activation call) {
        SqlException report = report(fields(call));
        if (severity == null) throw report;
        call.session().notice(Notice.of(severity, report));
        return null;
    }

    private Map<Field, String> fields(Activation call) {
        Map<Field, String> fields = new EnumMap<>(Field.class);
        if (condition != null) fields.put(Field.ERRCODE, condition);
        if (format != null) fields.put(Field.MESSAGE, formatted(format, call));
        for (Option option : options) {
            String value = TypedExpression.printed(option.value(), call);
            if (value == null)
                throw new SqlException(
                        SqlState.NULL_VALUE_NOT_ALLOWED, "RAISE statement option cannot be null");
            if (fields.put(option.field(), value) != null)
                throw SqlErrors.of(
                        SqlState.SYNTAX_ERROR,
                        "RAISE option already specified: %s",
                        option.field());
        }
        return fields;
    }

    private String formatted(String template, Activation call) {
        var message = new StringBuilder();
        Iterator<EmbeddedExpression> values = arguments.iterator();
        int at = 0;
        while (at < template.length()) {
            boolean escaped = template.startsWith("%%", at);
            if (escaped || template.charAt(at) != '%') message.append(template.charAt(at));
            else
                message.append(
                        Objects.requireNonNullElse(
                                TypedExpression.printed(values.next(), call), "<NULL>"));
            ValueLimits.checkLength(message.length());
            at += escaped ? 2 : 1;
        }
        return message.toString();
    }

    private SqlException report(Map<Field, String> fields) {
        String named = fields.get(Field.ERRCODE);
        String usual =
                severity == null
                        ? SqlState.RAISE_EXCEPTION.code()
                        : severity == Notice.Severity.WARNING
                                ? SqlState.WARNING.code()
                                : SqlState.SUCCESSFUL_COMPLETION.code();
        String code =
                named == null
                        ? usual
                        : Conditions.isCode(named) ? named : Conditions.codes(named).getFirst();
        var report =
                new SqlException(
                                SqlState.RAISE_EXCEPTION,
                                fields.getOrDefault(Field.MESSAGE, named == null ? code : named))
                        .withCode(code);
        fields.forEach((field, value) -> {
            switch (field) {
                case DETAIL -> report.withDetail(value);
                case HINT -> report.withHint(value);
                case COLUMN -> report.withColumn(value);
                case CONSTRAINT -> report.withConstraint(value);
                case DATATYPE -> report.withDataType(value);
                case TABLE, SCHEMA ->
                        report.withTable(fields.get(Field.SCHEMA), fields.get(Field.TABLE));
                case ERRCODE, MESSAGE -> {}
            }
        });
        return report;
    }
}
