package io.capstan.sql.differential;

import java.util.List;
import java.util.stream.Stream;

/// One expression in every kind of stored definition, and changes that must leave them as they are.
///
/// @param expression gives 1 for `#` = 1, and something else if a later object takes over a name
record EveryDefinition(String expression) {
    private static final String OBJECTS =
            """
            create schema app
            create schema mine
            create function app.f(anyelement) returns int immutable language plpgsql as 'begin return 1; end'
            create function app.padded(a int, b int default 0) returns int immutable return 1
            create function app.spread(variadic int[]) returns int immutable return 1
            create function app.one(anyelement, anyelement) returns int immutable language sql as 'select 1'
            create operator app.<+> (leftarg = anyelement, rightarg = anyelement, function = app.one)
            create function app.alike(varchar, varchar) returns bool immutable return true
            create operator app.= (leftarg = varchar, rightarg = varchar, function = app.alike)
            create function mark() returns trigger language plpgsql as 'begin new.marked = true; return new; end'
            set search_path = public, app
            """;

    private static final String DEFINITIONS =
            """
            create table t (n int check ({n} = 1), d int default ({1}), g int generated always as ({n}) stored, marked bool)
            create trigger mark before insert on t for each row when ({new.n} = 1) execute function mark()
            create table keyed (n int)
            create unique index on keyed (({n})) where {n} = 1
            insert into keyed values (1)
            create table parted (n int) partition by list (({n}))
            create table part partition of parted for values in (1)
            create domain dom as int default ({1}) check ({value} = 1)
            create table of_domain (d dom)
            create view v as select d, {1} as own from of_domain
            alter view v alter d set default ({1})
            create materialized view kept as select {1} as own
            create function body(n int) returns int return {n}
            create function given(n int default {1}) returns int return n
            create table guarded (n int)
            alter table guarded enable row level security
            create policy p on guarded using ((select {n}) = 1) with check ({n} = 1)
            grant all on guarded to public
            grant usage on schema public, app, mine to public
            """;

    /// Each gives the same answer whenever it runs.
    static final List<String> USES =
            """
            insert into t (n) values (1) returning *
            insert into keyed values (1) on conflict do nothing
            insert into parted values (1)
            insert into of_domain default values returning *
            insert into v default values returning *
            refresh materialized view kept
            select own, body(1), given() from kept
            create table copied (like t including all)
            insert into copied (n) values (1) returning *
            drop table copied
            set role pg_monitor
            insert into guarded values (1) returning *
            reset role
            """
                    .lines()
                    .toList();

    static final List<String> CHANGES =
            List.of(
                    """
                    create function app.f(int) returns int immutable return 2;
                    create function app.padded(a int) returns int immutable return 2;
                    create function app.spread(int, int) returns int immutable return 2;
                    create operator app.<+> (leftarg = int, rightarg = int, function = app.spread)
                    """,
                    """
                    create function mine.cardinality(int[]) returns int immutable return 2;
                    create function mine.unlike(varchar, varchar) returns bool immutable return false;
                    create operator mine.= (leftarg = varchar, rightarg = varchar, function = mine.unlike);
                    set search_path = mine, pg_catalog, public
                    """,
                    "alter function app.f(anyelement) rename to g; alter schema app rename to other");

    /// Those whose stored text has the schema of each of the user's objects.
    static Stream<EveryDefinition> withFullNames() {
        return Stream.of("f(#) * padded(#) * spread(#, #)", "(# <+> #) * cardinality(array[#])")
                .map(EveryDefinition::new);
    }

    static Stream<EveryDefinition> all() {
        return Stream.concat(
                withFullNames(),
                Stream.of(
                                "case #::varchar when 'x'::varchar then 1 else 2 end",
                                "(#::varchar is not distinct from 'x'::varchar and nullif(#::varchar, 'y'::varchar) is null)::int")
                        .map(EveryDefinition::new));
    }

    List<String> creation() {
        return (OBJECTS + DEFINITIONS.replaceAll("\\{([\\w.]+)}", expression.replace("#", "$1")))
                .lines()
                .toList();
    }
}
