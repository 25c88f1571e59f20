package io.capstan.sql.system;

import io.capstan.sql.access.BuiltInFunctions;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.schema.Aggregation;
import io.capstan.sql.schema.FunctionReference;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The user's aggregates in `pg_aggregate`, and the user's operators in `pg_operator`.
final class AggregateTables {
    private AggregateTables() {}

    static Stream<AddedRows.Row> pgAggregate(CatalogObjects objects) {
        return Stream.concat(builtIns(objects), ofUsers(objects));
    }

    /// pg_dump looks up each built-in aggregate that has privileges, and dumps only these.
    private static Stream<AddedRows.Row> builtIns(CatalogObjects objects) {
        if (!BuiltInFunctions.haveEntries(objects.catalog())) return Stream.empty();
        return FunctionInfo.all(objects)
                .filter(each ->
                        each.kind() == FunctionKind.AGGREGATE
                                && FunctionInfo.entry(objects, each.oid()).isPresent())
                .map(each ->
                        pgAggregate(
                                objects,
                                each.oid(),
                                new Aggregation(
                                        new TreeMap<>(), new TreeMap<>(), new TreeMap<>())));
    }

    private static Stream<AddedRows.Row> ofUsers(CatalogObjects objects) {
        return objects.catalog().objects(RoutineDefinition.class).stream()
                .flatMap(routine ->
                        Stream.ofNullable(routine.body().aggregation())
                                .map(aggregation ->
                                        pgAggregate(objects, routine.oid(), aggregation)));
    }

    private static AddedRows.Row pgAggregate(
            CatalogObjects objects, int oid, Aggregation aggregation) {
        ToIntFunction<String> function =
                clause -> oid(objects, aggregation.functions().get(clause));
        var row =
                new AddedRows.Row()
                        .with("aggfnoid", oid)
                        .with("aggkind", 'n')
                        .with("aggnumdirectargs", 0)
                        .with("aggserialfn", 0)
                        .with("aggdeserialfn", 0)
                        .with("aggcombinefn", function.applyAsInt("combinefunc"))
                        .with("aggminvtransfn", function.applyAsInt("minvfunc"))
                        .with(
                                "aggsortop",
                                Optional.ofNullable(aggregation.texts().get("sortop"))
                                        .map(symbol ->
                                                operatorOid(
                                                        objects,
                                                        symbol,
                                                        List.of(
                                                                aggregation.stateType(),
                                                                aggregation.stateType())))
                                        .orElse(0));
        for (String moving : List.of("", "m")) {
            DeclaredType state = aggregation.types().get(moving + "stype");
            String modifies =
                    aggregation.texts().getOrDefault(moving + "finalfunc_modify", "read_only");
            row.with("agg" + moving + "transfn", function.applyAsInt(moving + "sfunc"))
                    .with("agg" + moving + "finalfn", function.applyAsInt(moving + "finalfunc"))
                    .with(
                            "agg" + moving + "finalextra",
                            aggregation.isOn(moving + "finalfunc_extra"))
                    .with(
                            "agg" + moving + "finalmodify",
                            modifies.equals("read_write")
                                    ? 'w'
                                    : modifies.equals("shareable") ? 's' : 'r')
                    .with(
                            "agg" + moving + "transtype",
                            state == null ? 0 : RoutineTables.oid(state))
                    .with(
                            "agg" + moving + "transspace",
                            Integer.parseInt(
                                    aggregation.texts().getOrDefault(moving + "sspace", "0")))
                    .with("agg" + moving + "initval", aggregation.texts().get(moving + "initcond"));
        }
        return row;
    }

    static Stream<AddedRows.Row> pgOperator(CatalogObjects objects) {
        return objects.catalog().objects(OperatorDefinition.class).stream()
                .map(operator -> {
                    List<DeclaredType> operands = operator.operands();
                    return new AddedRows.Row()
                            .with("oid", operator.oid())
                            .with("oprname", operator.name())
                            .with("oprnamespace", operator.schemaOid())
                            .with("oprkind", operands.size() == 1 ? 'l' : 'b')
                            .with("oprcanmerge", operator.hint("merges").isPresent())
                            .with("oprcanhash", operator.hint("hashes").isPresent())
                            .with(
                                    "oprleft",
                                    operands.size() == 1
                                            ? 0
                                            : RoutineTables.oid(operands.getFirst()))
                            .with("oprright", RoutineTables.oid(operands.getLast()))
                            .with("oprresult", RoutineTables.oid(operator.result()))
                            .with("oprcode", oid(objects, operator.function()))
                            .with(
                                    "oprcom",
                                    operator.hint("commutator")
                                            .map(symbol ->
                                                    operatorOid(
                                                            objects, symbol, operands.reversed()))
                                            .orElse(0))
                            .with(
                                    "oprnegate",
                                    operator.hint("negator")
                                            .map(symbol -> operatorOid(objects, symbol, operands))
                                            .orElse(0));
                });
    }

    /// 0 if there is no such operator yet.
    private static int operatorOid(
            CatalogObjects objects, String symbol, List<DeclaredType> operands) {
        return Stream.concat(
                        objects.catalog().objects(OperatorDefinition.class).stream()
                                .filter(each ->
                                        each.name().equals(symbol)
                                                && each.operands().equals(operands))
                                .map(OperatorDefinition::oid),
                        FunctionInfo.operators(objects)
                                .filter(each ->
                                        each.name().equals(symbol)
                                                && each.parameterOids()
                                                        .equals(
                                                                operands.stream()
                                                                        .map(type ->
                                                                                type.asType().oid())
                                                                        .toList()))
                                .map(FunctionInfo::oid))
                .findFirst()
                .orElse(0);
    }

    private static int oid(CatalogObjects objects, @Nullable FunctionReference function) {
        if (function == null) return 0;
        if (function.oid() != 0) return function.oid();
        return FunctionInfo.all(objects)
                .filter(each -> each.name().equals(function.builtInName()))
                .map(FunctionInfo::oid)
                .findFirst()
                .orElse(0);
    }
}
