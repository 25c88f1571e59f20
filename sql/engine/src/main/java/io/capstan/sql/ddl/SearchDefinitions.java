package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SearchConfiguration;
import io.capstan.sql.schema.SearchConfiguration.Mapping;
import io.capstan.sql.schema.SearchDictionary;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.search.OptionList;
import io.capstan.sql.search.SearchObjects;
import io.capstan.sql.search.Template;
import io.capstan.sql.search.TokenKind;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SearchDdl;
import io.capstan.sql.syntax.SearchDdl.Parameter;
import io.capstan.sql.system.SearchNames;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/// Creates and alters the configurations and dictionaries of text search.
record SearchDefinitions(SchemaEdit edit) {
    /// A configuration with more dictionaries for all its kinds of token together is an error.
    private static final int MAX_MAPPINGS = 1000;

    void run(SearchDdl statement) {
        switch (statement) {
            case SearchDdl.Create create
                    when create.kind() == SchemaObjectKind.TEXT_SEARCH_DICTIONARY ->
                    createDictionary(create);
            case SearchDdl.Create create -> createConfiguration(create);
            case SearchDdl.AlterDictionary alter -> alterDictionary(alter);
            case SearchDdl.AlterMapping alter -> alterMapping(alter);
        }
    }

    private void createDictionary(SearchDdl.Create create) {
        int schemaOid = edit.schemaFor(create.name());
        Template template = null;
        var options = new ArrayList<String>();
        for (Parameter parameter : create.parameters()) {
            if (parameter.name().equals("template")) template = template(reference(parameter));
            else options.add(option(parameter));
        }
        if (template == null)
            throw new SqlException(
                    SqlState.INVALID_OBJECT_DEFINITION, "text search template is required");
        var dictionary =
                new SearchDictionary(
                        edit.newId(),
                        schemaOid,
                        create.name().name(),
                        template.oid,
                        String.join(", ", options));
        var _ = Template.instantiate(dictionary);
        add(dictionary, "pg_ts_dict_dictname_index", "dictname, dictnamespace");
    }

    /// An option without a value is removed.
    private void alterDictionary(SearchDdl.AlterDictionary alter) {
        var old = (SearchDictionary) own(TypeKind.REGDICTIONARY, alter.name());
        var options = new LinkedHashMap<String, String>();
        for (var option : OptionList.parse(old.options())) {
            boolean isNumber = old.options().contains(option.getKey() + " = " + option.getValue());
            options.put(
                    option.getKey(),
                    option(new Parameter(option.getKey(), null, option.getValue(), isNumber)));
        }
        for (Parameter parameter : alter.parameters()) {
            options.remove(parameter.name());
            if (parameter.reference() != null || parameter.text() != null)
                options.put(parameter.name(), option(parameter));
        }
        var changed =
                new SearchDictionary(
                        old.oid(),
                        old.schemaOid(),
                        old.name(),
                        old.templateOid(),
                        String.join(", ", options.values()));
        var _ = Template.instantiate(changed);
        edit.put(changed);
    }

    private void createConfiguration(SearchDdl.Create create) {
        int schemaOid = edit.schemaFor(create.name());
        boolean hasParser = false;
        SearchConfiguration source = null;
        for (Parameter parameter : create.parameters()) {
            switch (parameter.name()) {
                case "parser" -> {
                    requireParser(reference(parameter));
                    hasParser = true;
                }
                case "copy" ->
                        source =
                                (SearchConfiguration)
                                        find(TypeKind.REGCONFIG, reference(parameter));
                default ->
                        throw SqlErrors.of(
                                SqlState.SYNTAX_ERROR,
                                "text search configuration parameter \"%s\" not recognized",
                                parameter.name());
            }
        }
        if (hasParser && source != null)
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "cannot specify both PARSER and COPY options");
        if (!hasParser && source == null)
            throw new SqlException(
                    SqlState.INVALID_OBJECT_DEFINITION, "text search parser is required");
        add(
                new SearchConfiguration(
                        edit.newId(),
                        schemaOid,
                        create.name().name(),
                        source == null ? List.of() : source.mappings()),
                "pg_ts_config_cfgname_index",
                "cfgname, cfgnamespace");
    }

    private void alterMapping(SearchDdl.AlterMapping alter) {
        var old = (SearchConfiguration) own(TypeKind.REGCONFIG, alter.name());
        List<TokenKind> kinds =
                alter.tokens().stream().distinct().map(SearchDefinitions::tokenKind).toList();
        List<Integer> dictionaries =
                alter.dictionaries().stream()
                        .map(name -> find(TypeKind.REGDICTIONARY, name).oid())
                        .toList();
        var mappings = new ArrayList<>(old.mappings());
        for (TokenKind kind : kinds.isEmpty() ? List.of(TokenKind.values()) : kinds) {
            List<Integer> changed = mapping(alter.action(), old, kind, dictionaries);
            mappings.removeIf(mapping -> mapping.token() == kind.number());
            changed.forEach(oid -> mappings.add(new Mapping(kind.number(), oid)));
        }
        if (mappings.size() > MAX_MAPPINGS)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a text search configuration can have at most %s mappings",
                    MAX_MAPPINGS);
        edit.put(new SearchConfiguration(old.oid(), old.schemaOid(), old.name(), mappings));
    }

    /// The dictionaries that a kind of token has after the action.
    private List<Integer> mapping(
            SearchDdl.Action action, SearchConfiguration old, TokenKind kind, List<Integer> given) {
        List<Integer> before = old.dictionaries(kind.number());
        return switch (action) {
            case SET -> given;
            case ADD -> {
                if (before.isEmpty()) yield given;
                throw duplicate(
                        "pg_ts_config_map_index",
                        "mapcfg, maptokentype, mapseqno",
                        old.oid() + ", " + kind.number() + ", 1");
            }
            case REPLACE ->
                    before.stream()
                            .map(oid -> oid.equals(given.getFirst()) ? given.getLast() : oid)
                            .toList();
            case DROP, DROP_IF_EXISTS -> {
                if (before.isEmpty())
                    edit.failUnless(
                            action == SearchDdl.Action.DROP_IF_EXISTS,
                            SqlErrors.of(
                                    SqlState.UNDEFINED_OBJECT,
                                    "mapping for token type \"%s\" does not exist",
                                    kind.alias()));
                yield List.of();
            }
        };
    }

    /// PostgreSQL leaves a repeated name to the index of its catalog.
    private void add(SchemaObject object, String index, String columns) {
        if (new ObjectLookup(edit).withNameOf(object).isPresent())
            throw duplicate(index, columns, object.name() + ", " + object.schemaOid());
        edit.put(object);
    }

    private static SqlException duplicate(String index, String columns, String values) {
        return SqlErrors.of(
                        SqlState.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint \"%s\"",
                        index)
                .withDetail("Key (" + columns + ")=(" + values + ") already exists.");
    }

    private SchemaObject find(TypeKind kind, QualifiedName name) {
        return SearchNames.require(
                edit.catalog(), edit.context().names().existingSearchPath(), kind, name);
    }

    private SchemaObject own(TypeKind kind, ObjectName name) {
        SchemaObject object = find(kind, name.name());
        if (object.oid() >= SqlCatalog.FIRST_USER_OID) return object;
        throw SqlException.unsupported("changing a built-in " + name.kind().noun())
                .withHint("Create a copy, and change that.");
    }

    private Template template(QualifiedName name) {
        return Stream.of(Template.values())
                .filter(template -> template.sqlName().equals(name.name()))
                .filter(template ->
                        template != Template.UNACCENT
                                || SearchObjects.unaccent(edit.catalog()).isPresent())
                .findFirst()
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.UNDEFINED_OBJECT,
                                "text search template \"%s\" does not exist",
                                name));
    }

    private static void requireParser(QualifiedName name) {
        if (!name.name().equals(SearchObjects.PARSER_NAME))
            throw SqlErrors.of(
                    SqlState.UNDEFINED_OBJECT, "text search parser \"%s\" does not exist", name);
    }

    private static TokenKind tokenKind(String alias) {
        return Stream.of(TokenKind.values())
                .filter(kind -> kind.alias().equals(alias))
                .findFirst()
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.INVALID_PARAMETER_VALUE,
                                "token type \"%s\" does not exist",
                                alias));
    }

    private static QualifiedName reference(Parameter parameter) {
        return parameter.reference() != null
                ? parameter.reference()
                : QualifiedName.of(text(parameter), 0);
    }

    private static String text(Parameter parameter) {
        if (parameter.reference() != null) return parameter.reference().toString();
        if (parameter.text() == null)
            throw SqlErrors.of(SqlState.SYNTAX_ERROR, "%s requires a parameter", parameter.name());
        return parameter.text();
    }

    private static String option(Parameter parameter) {
        String text = text(parameter);
        return Identifiers.quote(parameter.name())
                + " = "
                + (parameter.isNumber() ? text : "'" + text.replace("'", "''") + "'");
    }
}
