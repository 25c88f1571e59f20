package io.capstan.sql.function;

import io.capstan.core.Bytes;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.memory.ValueEstimates;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.type.Cast;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.UserType;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The overload that was chosen for a call, with all types made concrete. The caller casts the
/// arguments to `argumentTypes`. It is immutable, so sessions can share it.
public record ResolvedCall(
        FunctionDefinition definition, List<SqlType> argumentTypes, SqlType resultType) {
    /// In stored text it stands for the schema that the extension `pg_trgm` is in.
    public static final String TRIGRAM_SCHEMA = "pg_trgm";

    /// These depend on the session only if the casts of their arguments to text do.
    private static final List<String> CASTING_TO_TEXT =
            List.of("||", "quote_literal", "quote_nullable");

    /// That of a user's routine has its schema, so that no plan takes it for a built-in one.
    public String name() {
        return definition.body() instanceof UserRoutine.Body body
                ? body.identity().sqlName()
                : definition.name();
    }

    public FunctionKind kind() {
        return definition.kind();
    }

    public Volatility volatility() {
        return definition.volatility() == Volatility.STABLE
                        && CASTING_TO_TEXT.contains(name())
                        && argumentTypes.stream().allMatch(ResolvedCall::hasImmutableText)
                ? Volatility.IMMUTABLE
                : definition.volatility();
    }

    private static boolean hasImmutableText(SqlType type) {
        return Casts.find(type, SqlType.TEXT, CastContext.EXPLICIT)
                .filter(Cast::isImmutable)
                .isPresent();
    }

    public ResolvedCall withResultType(SqlType type) {
        return new ResolvedCall(definition, argumentTypes, type);
    }

    /// The call as SQL, with the SQL of its arguments.
    public String sql(List<String> arguments) {
        List<String> written = new ArrayList<>(arguments);
        UserRoutine.Identity routine =
                definition.body() instanceof UserRoutine.Body body ? body.identity() : null;
        if (routine != null ? routine.isVariadic() : definition.body() instanceof SpreadCall)
            written.add("VARIADIC " + written.removeLast());
        if (definition.body() instanceof UserRoutine.ScalarBody body && body.written() != null) {
            List<String> all = written;
            written =
                    body.written().stream()
                            .map(each ->
                                    (each.name().isEmpty()
                                                    ? ""
                                                    : Identifiers.quote(each.name()) + " => ")
                                            + all.get(each.position()))
                            .toList();
        }
        return (routine != null ? routine.sqlName() : builtInPrefix() + Identifiers.quote(name()))
                + "("
                + String.join(", ", written)
                + ")";
    }

    /// The schema that stored text gives a built-in function, where its name alone could mean
    /// another.
    public String builtInPrefix() {
        return LaterBuiltIns.hasFunction(definition.signature())
                ? "pg_catalog."
                : extensionPrefix();
    }

    /// The symbol of an operator, as stored text has it.
    public String operatorSql() {
        String prefix = isOfTrigrams() ? TRIGRAM_SCHEMA + "." : extensionPrefix();
        return prefix.isEmpty() ? name() : "OPERATOR(" + prefix + name() + ")";
    }

    private boolean isOfTrigrams() {
        return (name().contains("%") || name().contains("<->"))
                && !(definition.body() instanceof UserRoutine.Body)
                && argumentTypes.getFirst().is(SqlType.TEXT);
    }

    /// In PostgreSQL the functions of `citext` are in its schema. A dump that left the schema out
    /// would silently get those of `text`.
    private String extensionPrefix() {
        if (definition.extension() != null)
            return Identifiers.quote(definition.extension().schema()) + ".";
        UserType type = argumentTypes.isEmpty() ? null : argumentTypes.getFirst().definition();
        boolean ofCitext =
                type != null
                        && !(definition.body() instanceof UserRoutine.Body)
                        && definition.signature().parameter(0)
                                instanceof DeclaredType.Concrete(SqlType declared)
                        && declared.kind() == TypeKind.CITEXT;
        return type != null && ofCitext ? type.identity().schema() + "." : "";
    }

    /// The `=` and `<` of geometric values compare sizes, and `jsonb` may compare by a locale.
    /// Plans must not hash or order by them.
    public boolean hasOwnOrder() {
        if (definition.body() instanceof CurrentTextRules.JsonOrder) return true;
        return !argumentTypes.isEmpty() && argumentTypes.getFirst().category() == 'G';
    }

    public boolean isStrict() {
        return definition.isStrict();
    }

    /// The name of the only result column, if it has one of its own.
    public Optional<String> columnName() {
        List<Signature.Part> results = definition.signature().results();
        return Optional.of(results.getFirst().name())
                .filter(name -> results.size() == 1 && !name.isEmpty());
    }

    public @Nullable Object invoke(FunctionContext context, @Nullable Object... arguments) {
        if (skips(arguments)) return null;
        context.beforeCall(definition);
        for (Object argument : arguments) {
            if (Values.isLarge(argument)) context.checkInterrupt();
        }
        reserveForTexts(context, arguments, resultType.isArray());
        Object result =
                ((FunctionBody.Scalar) definition.body())
                        .apply(new Arguments(this, context, arguments));
        // A function whose result can be many times its input also checks before it allocates.
        if (result instanceof String text) ValueLimits.checkLength(text.length());
        else if (result instanceof Bytes bytes) ValueLimits.checkLength(bytes.length());
        if (Values.isLarge(result)) context.checkInterrupt();
        return result;
    }

    @SuppressWarnings("unchecked") // An iterator only hands values out.
    public Iterator<@Nullable Object> rows(FunctionContext context, @Nullable Object... arguments) {
        if (skips(arguments)) return Collections.<@Nullable Object>emptyIterator();
        context.beforeCall(definition);
        reserveForTexts(context, arguments, true);
        return (Iterator<@Nullable Object>)
                ((FunctionBody.SetReturning) definition.body())
                        .rows(new Arguments(this, context, arguments));
    }

    private void reserveForTexts(
            FunctionContext context, @Nullable Object[] arguments, boolean splits) {
        for (int i = 0; i < arguments.length; i++) {
            if (!(arguments[i] instanceof String text) || !Values.isLarge(text)) continue;
            if (i < argumentTypes.size() && argumentTypes.get(i).is(SqlType.JSON))
                context.reserveValue(ValueEstimates.ofParsed(text));
            else if (splits) context.reserveValue(ValueEstimates.ofSplit(text));
        }
    }

    /// See [AggregateState#isMergeable].
    public boolean isMergeable() {
        return definition.body() instanceof FunctionBody.Aggregate body
                && body.start().isMergeable();
    }

    public Accumulator newAccumulator(FunctionContext context) {
        return new Accumulator(this, context, ((FunctionBody.Aggregate) definition.body()).start());
    }

    public @Nullable Object windowValue(WindowRow row) {
        return ((FunctionBody.Window) definition.body()).apply(row);
    }

    boolean skips(@Nullable Object[] arguments) {
        if (!isStrict()) return false;
        for (Object argument : arguments) {
            if (argument == null) return true;
        }
        return false;
    }
}
