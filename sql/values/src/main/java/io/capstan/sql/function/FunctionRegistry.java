package io.capstan.sql.function;

import java.util.List;

/// Collects definitions for a [FunctionCatalog]; see [Signature] for how they are written. They are
/// strict and immutable unless they are added through a view such as [#stable].
public final class FunctionRegistry {
    private final List<FunctionDefinition> definitions;
    private final Volatility volatility;
    private final boolean strict;
    private final List<String> types;

    FunctionRegistry(List<FunctionDefinition> definitions) {
        this(definitions, Volatility.IMMUTABLE, true, List.of("T"));
    }

    private FunctionRegistry(
            List<FunctionDefinition> definitions,
            Volatility volatility,
            boolean strict,
            List<String> types) {
        this.definitions = definitions;
        this.volatility = volatility;
        this.strict = strict;
        this.types = types;
    }

    public FunctionRegistry stable() {
        return new FunctionRegistry(definitions, Volatility.STABLE, strict, types);
    }

    public FunctionRegistry volatileResult() {
        return new FunctionRegistry(definitions, Volatility.VOLATILE, strict, types);
    }

    public FunctionRegistry acceptingNulls() {
        return new FunctionRegistry(definitions, volatility, false, types);
    }

    /// Adds each definition once for each of these names, which replace `T` in its signature.
    public FunctionRegistry forTypes(String... names) {
        return new FunctionRegistry(definitions, volatility, strict, List.of(names));
    }

    public void scalar(String signature, FunctionBody.Scalar body) {
        add(signature, body);
    }

    public void binary(String signature, FunctionBody.Binary body) {
        add(signature, body);
    }

    public void setReturning(String signature, FunctionBody.SetReturning body) {
        add(signature, body);
    }

    public void aggregate(String signature, FunctionBody.Aggregate body) {
        add(signature, body);
    }

    public void window(String signature, FunctionBody.Window body) {
        add(signature, body);
    }

    /// Adds a binary operator, and the same with its operands swapped.
    public void commutative(String signature, FunctionBody.Scalar body) {
        add(signature, body);
        Signature declared = definitions.getLast().signature();
        var swapped =
                new Signature(
                        declared.name(),
                        declared.parameters().reversed(),
                        2,
                        false,
                        declared.results());
        FunctionBody.Scalar swapping = arguments -> body.apply(arguments.swapped());
        definitions.add(new FunctionDefinition(swapped, volatility, strict, swapping));
    }

    /// Declares that these volatile functions, as they exist so far, neither notice what else their
    /// statement does nor have an effect that must wait for it.
    public void batchable(String... names) {
        List<String> declared = List.of(names);
        definitions.replaceAll(each -> declared.contains(each.name()) ? each.asBatchable() : each);
    }

    /// Declares that these functions, as they exist so far, have no effect, never wait, and take
    /// time and memory in proportion to their arguments. Spaces separate the names.
    public void replayable(String names) {
        List<String> declared = List.of(names.split(" ", -1));
        definitions.replaceAll(each ->
                declared.contains(each.name()) && each.volatility() != Volatility.VOLATILE
                        ? each.asReplayable()
                        : each);
    }

    /// The same for a function that is volatile only by [FunctionContext#randomLong], whose numbers
    /// a statement gets again in each pass.
    public void replayableRandom(String name) {
        definitions.replaceAll(each -> each.name().equals(name) ? each.asReplayable() : each);
    }

    /// Gives all overloads of a function that exist so far a second name.
    public void alias(String alias, String name) {
        for (FunctionDefinition original : List.copyOf(definitions)) {
            if (!original.name().equals(name)) continue;
            Signature declared = original.signature();
            var renamed =
                    new Signature(
                            alias,
                            declared.parameters(),
                            declared.requiredCount(),
                            declared.isVariadic(),
                            declared.results());
            definitions.add(original.with(renamed));
        }
    }

    private void add(String signature, FunctionBody body) {
        for (String type : types)
            definitions.add(
                    new FunctionDefinition(
                            Signature.parse(signature.replace("T", type)),
                            volatility,
                            strict,
                            body));
    }
}
