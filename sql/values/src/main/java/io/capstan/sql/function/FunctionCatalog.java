package io.capstan.sql.function;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An immutable set of functions and operators. Its errors have no position; the binder adds it.
public final class FunctionCatalog {
    public static final FunctionCatalog EMPTY = new FunctionCatalog(null, List.of(), false);

    /// A call with more arguments fails with 54023.
    private static final int MAX_ARGUMENTS = 100;

    private final List<FunctionDefinition> definitions;
    private final Map<String, List<FunctionDefinition>> byName;
    private final @Nullable Collation defaultCollation;
    private final boolean hasCurrentRules;

    private final boolean isForPrintedText;
    private final boolean ignoresDomains;

    /// Has the names that this one adds nothing to, so that a session's own catalog is small.
    private final @Nullable FunctionCatalog base;

    private FunctionCatalog(
            @Nullable FunctionCatalog base,
            List<FunctionDefinition> additions,
            boolean isForPrintedText) {
        this.base = base;
        this.isForPrintedText = isForPrintedText;
        byName = new LinkedHashMap<>();
        defaultCollation = null;
        hasCurrentRules = false;
        ignoresDomains = false;
        this.definitions =
                base == null
                        ? List.copyOf(additions)
                        : Stream.concat(base.definitions.stream(), additions.stream()).toList();
        for (FunctionDefinition definition : additions)
            byName.computeIfAbsent(
                            definition.name(),
                            name ->
                                    new ArrayList<>(
                                            base == null ? List.of() : base.overloads(name)))
                    .add(definition);
    }

    private FunctionCatalog(
            FunctionCatalog same,
            @Nullable Collation defaultCollation,
            boolean hasCurrentRules,
            boolean ignoresDomains) {
        this.hasCurrentRules = hasCurrentRules;
        this.ignoresDomains = ignoresDomains;
        definitions = same.definitions;
        byName = same.byName;
        base = same.base;
        isForPrintedText = same.isForPrintedText;
        this.defaultCollation = defaultCollation;
    }

    /// For a database with this collation. Call it after all additions.
    public FunctionCatalog forDatabase(@Nullable Collation collation, boolean withCurrentRules) {
        return new FunctionCatalog(this, collation, withCurrentRules, ignoresDomains);
    }

    /// Call it after all additions.
    public FunctionCatalog ignoringDomains() {
        return new FunctionCatalog(this, defaultCollation, hasCurrentRules, true);
    }

    /// Whether a domain counts as its base type when an overload is chosen, as in the texts that
    /// releases before 0.6 have stored.
    public boolean ignoresDomains() {
        return ignoresDomains;
    }

    public boolean hasCurrentRules() {
        return hasCurrentRules;
    }

    /// The type by which values of this one sort. It differs only for `jsonb`, whose strings follow
    /// the database's locale.
    public SqlType sortType(SqlType type) {
        return hasCurrentRules && defaultCollation != null && type.containsJsonb()
                ? type.withStoredCollation(defaultCollation)
                : type;
    }

    /// Null if the database sorts by code point.
    public @Nullable Collation defaultCollation() {
        return defaultCollation;
    }

    /// A catalog that also has what `additions` registers.
    public FunctionCatalog with(Consumer<FunctionRegistry> additions) {
        var all = new ArrayList<>(definitions);
        additions.accept(new FunctionRegistry(all));
        return new FunctionCatalog(null, all, isForPrintedText);
    }

    /// One of `additions` hides a built-in operator with its name and types.
    public FunctionCatalog withOperators(
            List<FunctionDefinition> additions, boolean forPrintedText) {
        return new FunctionCatalog(this, additions, forPrintedText);
    }

    /// The name of an operator that stands in the text with its operands. Printed text has the
    /// schema of a user's there.
    public String asWritten(String symbol) {
        return isForPrintedText && !symbol.contains(".") ? builtIn(symbol) : symbol;
    }

    /// The name that finds no operator of a user.
    public static String builtIn(String symbol) {
        return "pg_catalog." + symbol;
    }

    public static String withoutSchema(String symbol) {
        return symbol.substring(symbol.lastIndexOf('.') + 1);
    }

    /// The extensions in the schema that have a function or an operator of this name.
    public List<FunctionDefinition.Owner> extensionsOffering(@Nullable String schema, String name) {
        return overloads(name).stream()
                .flatMap(each -> Stream.ofNullable(each.extension()))
                .filter(owner -> owner.schema().equals(schema))
                .distinct()
                .toList();
    }

    public List<FunctionDefinition> definitions() {
        return definitions;
    }

    public Optional<FunctionKind> kindOf(String name) {
        return overloads(name).stream().findFirst().map(FunctionDefinition::kind);
    }

    public ResolvedCall function(String name, List<SqlType> arguments) {
        if (arguments.size() > MAX_ARGUMENTS)
            throw new SqlException(
                    SqlState.TOO_MANY_ARGUMENTS,
                    "cannot pass more than " + MAX_ARGUMENTS + " arguments to a function");
        List<FunctionDefinition> best =
                Overloads.best(overloads(name), arguments, arguments, ignoresDomains);
        if (best.size() == 1) return resolve(best.getFirst(), arguments);

        String call =
                arguments.stream()
                        .map(SqlType::displayName)
                        .collect(Collectors.joining(", ", name + "(", ")"));
        UnsupportedFunctions.refuse("function", name);
        throw unresolved("function", best.isEmpty(), " " + call, "");
    }

    /// The function or operator that takes arguments of these types, if there is exactly one.
    public Optional<ResolvedCall> find(String name, List<SqlType> arguments) {
        List<FunctionDefinition> best =
                Overloads.best(overloads(name), arguments, arguments, ignoresDomains);
        return best.size() == 1
                ? Optional.of(resolve(best.getFirst(), arguments))
                : Optional.empty();
    }

    public ResolvedCall operator(String symbol, SqlType left, SqlType right) {
        List<SqlType> operands = List.of(left, right);
        List<SqlType> assumed =
                List.of(left.isUnknown() ? right : left, right.isUnknown() ? left : right);
        List<FunctionDefinition> best = bestOperators(symbol, operands, assumed);
        if (best.size() == 1) return resolve(best.getFirst(), operands);
        String call = left.displayName() + " " + symbol + " " + right.displayName();
        UnsupportedFunctions.refuse("operator", withoutSchema(symbol));
        throw unresolved("operator", best.isEmpty(), "", ": " + call);
    }

    public ResolvedCall prefixOperator(String symbol, SqlType operand) {
        List<SqlType> operands = List.of(operand);
        List<FunctionDefinition> best = bestOperators(symbol, operands, operands);
        if (best.size() == 1) return resolve(best.getFirst(), operands);
        throw unresolved(
                "operator", best.isEmpty(), "", ": " + symbol + " " + operand.displayName());
    }

    /// What is really in the schema that a name gives comes before the operators of `pg_catalog`.
    private List<FunctionDefinition> bestOperators(
            String symbol, List<SqlType> operands, List<SqlType> assumed) {
        List<FunctionDefinition> all = operators(symbol);
        if (!ignoresDomains
                && symbol.contains(".")
                && all.stream().anyMatch(FunctionCatalog::isOfUser)) {
            List<FunctionDefinition> inSchema =
                    all.stream().filter(each -> isOfUser(each) || isOfExtension(each)).toList();
            List<FunctionDefinition> best = Overloads.best(inSchema, operands, assumed, false);
            if (!best.isEmpty()) return best;
        }
        return Overloads.best(all, operands, assumed, ignoresDomains);
    }

    private static boolean isOfExtension(FunctionDefinition operator) {
        return operator.extension() != null
                || types(operator).stream().anyMatch(type -> type.asType().kind().isOfExtension());
    }

    /// `schema.symbol` also finds the built-in operators, since PostgreSQL has some of them in the
    /// schema of an extension.
    private List<FunctionDefinition> operators(String symbol) {
        List<FunctionDefinition> named = overloads(symbol);
        if (!named.isEmpty() && !isOfUser(named.getLast())) return named;
        List<FunctionDefinition> own = named.stream().filter(FunctionCatalog::isOfUser).toList();
        return Stream.concat(
                        own.stream(),
                        overloads(withoutSchema(symbol)).stream()
                                .filter(each ->
                                        !isOfUser(each)
                                                && own.stream()
                                                        .noneMatch(other ->
                                                                types(other).equals(types(each)))))
                .toList();
    }

    private ResolvedCall resolve(FunctionDefinition definition, List<SqlType> arguments) {
        ResolvedCall call = withCollations(definition, arguments);
        return hasCurrentRules ? CurrentTextRules.apply(call, arguments, defaultCollation) : call;
    }

    private ResolvedCall withCollations(FunctionDefinition definition, List<SqlType> arguments) {
        ResolvedCall call = TypeBinding.resolve(definition, arguments);
        if (defaultCollation == null) return call;
        // A literal that becomes a name has the collation of names, which prevails.
        List<SqlType> typed = new ArrayList<>(arguments);
        for (int i = 0; i < typed.size(); i++)
            if (typed.get(i).isUnknown() && call.argumentTypes().get(i).is(SqlType.NAME))
                typed.set(i, SqlType.NAME.orCollation(defaultCollation));
        return CollatedCalls.withDefault(
                typed.equals(arguments) ? call : TypeBinding.resolve(definition, typed),
                defaultCollation);
    }

    private static boolean isOfUser(FunctionDefinition operator) {
        return operator.body() instanceof UserRoutine.Body;
    }

    private static List<DeclaredType> types(FunctionDefinition operator) {
        return operator.signature().parameters().stream().map(Signature.Part::type).toList();
    }

    public List<FunctionDefinition> overloads(String name) {
        List<FunctionDefinition> own = byName.get(name);
        if (own != null) return own;
        return base == null ? List.of() : base.overloads(name);
    }

    private static SqlException unresolved(
            String what, boolean missing, String beforeVerb, String afterVerb) {
        String advice = " You might need to add explicit type casts.";
        if (missing)
            return new SqlException(
                            SqlState.UNDEFINED_FUNCTION,
                            what + beforeVerb + " does not exist" + afterVerb)
                    .withHint(
                            "No " + what + " matches the given name and argument types." + advice);
        return new SqlException(
                        SqlState.AMBIGUOUS_FUNCTION,
                        what + beforeVerb + " is not unique" + afterVerb)
                .withHint("Could not choose a best candidate " + what + "." + advice);
    }
}
