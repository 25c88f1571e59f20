package io.capstan.sql.ddl;

import static io.capstan.sql.ddl.RoutineParameters.invalid;

import io.capstan.sql.binder.StandardBody;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.RoutineCalls;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.routine.RoutineLanguages;
import io.capstan.sql.routine.StatementNames;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RoutineDefinition.Language;
import io.capstan.sql.schema.RoutineDefinition.Parameter;
import io.capstan.sql.schema.RoutineOptions;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.RoutineDdl;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.TextMeaning;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// CREATE and ALTER of functions and procedures.
record Routines(SchemaEdit edit) {
    void run(RoutineDdl statement) {
        switch (statement) {
            case RoutineDdl.Create create -> create(create);
            case RoutineDdl.Alter alter -> alter(alter);
        }
    }

    private void create(RoutineDdl.Create create) {
        int schemaOid = edit.schemaFor(create.name());
        var clauses =
                new RoutineClauses(create.clauses(), create.kind() == SchemaObjectKind.PROCEDURE);
        RoutineOptions options =
                clauses.applyTo(
                        RoutineOptions.usual(create.returnsSet()), create.returnsSet(), session());
        RoutineDefinition.Body body = body(create, clauses);
        var parameters = new RoutineParameters(edit, create.kind(), create.parameters());
        var wanted =
                new RoutineDefinition(
                        0,
                        schemaOid,
                        create.name().name(),
                        create.kind(),
                        parameters.all(),
                        parameters.result(create.result()),
                        create.returnsSet(),
                        body,
                        options,
                        dependencies(parameters.usedObjects().stream(), 0));
        requireTypesOfLanguage(wanted);
        var texts = new NewTexts(edit);
        RoutineDefinition written =
                store(wanted.mapDefaults(texts::withFullLiterals), create.orReplace());
        boolean hasDefaults =
                written.parameters().stream().anyMatch(each -> each.defaultSql() != null);
        texts.record(
                ObjectProperty.INPUT_BINDINGS,
                written.oid(),
                hasDefaults ? texts.bindings(parameters.usedObjects()) : Bindings.NONE);
        List<Integer> used = new ArrayList<>(session().validate(written.oid()));
        RoutineDefinition routine = withBoundBody(written, used);
        if (body.language() == Language.STANDARD)
            edit.put(
                    routine.with(
                            routine.parameters(),
                            routine.body(),
                            dependencies(
                                    Stream.concat(parameters.usedObjects().stream(), used.stream()),
                                    routine.oid())));
    }

    /// A SQL-standard body is printed with full names, if it can be. Adds to `used`.
    private RoutineDefinition withBoundBody(RoutineDefinition written, List<Integer> used) {
        var texts = new NewTexts(edit);
        Optional<StandardBody> body = StandardBody.of(written);
        Bindings bindings = body.isPresent() ? texts.bindings(used) : Bindings.NONE;
        Optional<RoutineDefinition> printed =
                body.flatMap(each -> each.withFixedTimes(edit.context().names()))
                        .flatMap(each ->
                                each.qualified(edit.context().names(), relation -> relation))
                        .map(full -> full.withBodyText(texts.withFullLiterals(full.body().text())))
                        .filter(full -> meaningOf(full, bindings).error() == null);
        // The printed text also names the types of literals.
        printed.ifPresent(full -> used.addAll(meaningOf(full, bindings).binder().usedObjects()));
        texts.record(
                ObjectProperty.BINDINGS,
                written.oid(),
                printed.isPresent() ? bindings.with(used) : bindings.asWritten());
        return printed.orElse(written);
    }

    private TextMeaning meaningOf(RoutineDefinition standard, Bindings bindings) {
        return TextMeaning.of(
                StoredText.in(standard, edit.catalog()).getLast().with(bindings),
                edit.context().names());
    }

    /// Gives the routine a new oid, or that of the one which it replaces.
    RoutineDefinition store(RoutineDefinition wanted, boolean orReplace) {
        SchemaObject old = new ObjectLookup(edit).withNameOf(wanted).orElse(null);
        if (old != null) requireReplaceable(old, wanted, orReplace);
        RoutineDefinition routine = wanted.withOid(old == null ? edit.newId() : old.oid());
        edit.put(routine);
        return routine;
    }

    private static List<SchemaObject.Dependency> dependencies(Stream<Integer> oids, int ownOid) {
        return oids.filter(oid -> oid >= SqlCatalog.FIRST_USER_OID && oid != ownOid)
                .distinct()
                .map(SchemaObject.Dependency::on)
                .toList();
    }

    private static RoutineDefinition.Body body(RoutineDdl.Create create, RoutineClauses clauses) {
        String standard = create.standardBody();
        Language language =
                RoutineLanguages.find(
                        clauses.get(RoutineDdl.Property.LANGUAGE)
                                .or(() -> Optional.ofNullable(standard).map(_ -> "sql"))
                                .orElseThrow(() -> invalid("no language specified")));
        Optional<String> text = clauses.get(RoutineDdl.Property.BODY);
        if (standard == null)
            return new RoutineDefinition.Body(
                    language, text.orElseThrow(() -> invalid("no function body specified")));
        if (text.isPresent()) throw invalid("duplicate function body specified");
        if (language != Language.SQL)
            throw invalid("inline SQL function body only valid for language SQL");
        for (Statement statement : Parser.parseStandardBody(standard))
            if (!(statement instanceof Query || statement instanceof Dml))
                throw SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "%s is not yet supported in unquoted SQL function body",
                        StatementNames.of(statement));
        return new RoutineDefinition.Body(Language.STANDARD, standard);
    }

    private static void requireTypesOfLanguage(RoutineDefinition routine) {
        Language language = routine.body().language();
        boolean isPlpgsql = language == Language.PLPGSQL;
        if (language == Language.STANDARD && routine.isPolymorphic())
            throw invalid(
                    "SQL function with unquoted function body cannot have polymorphic arguments");
        if (isPlpgsql && routine.isTrigger() && !routine.inputs().isEmpty())
            throw invalid("trigger functions cannot have declared arguments")
                    .withHint(
                            "The arguments of the trigger can be accessed through TG_NARGS and TG_ARGV instead.");
        DeclaredType result = routine.result();
        if (RoutineParameters.isPseudoType(result)
                && !result.is(SqlType.VOID)
                && !result.is(SqlType.RECORD)
                && !(isPlpgsql && routine.isTrigger()))
            throw refusal(isPlpgsql, "cannot return type ", result);
        for (Parameter parameter : routine.parameters())
            if (RoutineParameters.isPseudoType(parameter.type())
                    && !(parameter.type().asType().kind() == TypeKind.RECORD
                            && (isPlpgsql || !parameter.mode().isInput())))
                throw refusal(
                        isPlpgsql,
                        isPlpgsql ? "cannot accept type " : "cannot have arguments of type ",
                        parameter.type());
    }

    private static SqlException refusal(boolean isPlpgsql, String problem, DeclaredType type) {
        String rest = " functions " + problem + type.asType().displayName();
        return isPlpgsql
                ? new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "PL/pgSQL" + rest)
                : invalid("SQL" + rest);
    }

    private void requireReplaceable(
            SchemaObject existing, RoutineDefinition routine, boolean orReplace) {
        if (!orReplace)
            throw SqlErrors.of(
                    SqlState.DUPLICATE_FUNCTION,
                    "function \"%s\" already exists with same argument types",
                    routine.name());
        if (!(existing instanceof RoutineDefinition old) || old.kind() != routine.kind())
            throw changedKind(existing);
        String hint =
                "Use DROP "
                        + old.kind().keywords()
                        + " "
                        + edit.namesBefore().descriptions().of(old).replaceFirst("function ", "")
                        + " first.";
        if (old.result().asType().oid() != routine.result().asType().oid()
                || old.returnsSet() != routine.returnsSet())
            throw invalid(
                            old.isProcedure()
                                    ? "cannot change whether a procedure has output parameters"
                                    : "cannot change return type of existing function")
                    .withHint(hint);
        if ((old.returnsOutputRow() || routine.returnsOutputRow())
                && !columns(old).equals(columns(routine)))
            throw invalid("cannot change return type of existing function")
                    .withDetail("Row type defined by OUT parameters is different.")
                    .withHint(hint);
        for (int i = 0; i < old.inputs().size(); i++) {
            Parameter before = old.inputs().get(i);
            Parameter after = routine.inputs().get(i);
            if (!before.name().isEmpty() && !before.name().equals(after.name()))
                throw invalid("cannot change name of input parameter \"" + before.name() + '"')
                        .withHint(hint);
            if (before.defaultSql() != null && after.defaultSql() == null)
                throw invalid("cannot remove parameter defaults from existing function")
                        .withHint(hint);
        }
    }

    static SqlException changedKind(SchemaObject old) {
        String kind =
                old.kind() == SchemaObjectKind.AGGREGATE
                        ? "an aggregate function"
                        : "a " + old.kind().noun();
        return new SqlException(SqlState.WRONG_OBJECT_TYPE, "cannot change routine kind")
                .withDetail('"' + old.name() + "\" is " + kind + ".");
    }

    private static List<String> columns(RoutineDefinition routine) {
        return routine.outputs().stream()
                .map(output -> output.type().asType().oid() + " " + output.name())
                .toList();
    }

    private void alter(RoutineDdl.Alter alter) {
        SchemaObject found = new ObjectLookup(edit).require(alter.name());
        if (!(found instanceof RoutineDefinition routine)
                || routine.kind() == SchemaObjectKind.AGGREGATE)
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an aggregate function", found.name());
        edit.put(
                routine.with(
                        new RoutineClauses(alter.clauses(), routine.isProcedure())
                                .applyTo(routine.options(), routine.returnsSet(), session())));
    }

    private RoutineCalls session() {
        return edit.context().functions().routines();
    }
}
