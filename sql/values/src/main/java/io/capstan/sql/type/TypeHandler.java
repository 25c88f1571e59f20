package io.capstan.sql.type;

import io.capstan.core.Invariant;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// All that a built-in type does with its values, which are of the class `V`. A new type is one
/// such class and one line in [TypeKind]; its comparison operators are a line in `Comparisons`.
///
/// Invariants
/// 1. [#store] and [#writeKey] give bytes that are stored: never change them.
/// 2. Keys follow the invariants of [KeyEncoding]. They also serve as hash keys.
/// 3. `TypeKind` creates its handlers while it is initialized, so their constructors and static
///    fields use neither it nor [SqlType].
public interface TypeHandler<V> {
    /// Types that share a class must [store][#store] it alike, because temporary files find the
    /// handler by it. That does not apply to the classes of the basic types, such as `Long`.
    Class<V> valueClass();

    V parse(SqlType type, String text, TypeContext context);

    String format(SqlType type, V value, TypeContext context);

    /// Reads the binary format of the wire protocol. The reader ends where the value does.
    V receive(WireReader in, SqlType type, TypeContext context);

    void send(WireWriter out, SqlType type, V value, TypeContext context);

    /// Writes the content of a stored column.
    default void store(WireWriter out, SqlType type, V value) {
        send(out, type, value, TypeContext.UTC);
    }

    default V load(WireReader in, SqlType type) {
        return receive(in, type, TypeContext.UTC);
    }

    /// Without an order, values cannot be sorted, grouped or indexed.
    default boolean isComparable() {
        return true;
    }

    default void writeKey(WireWriter out, SqlType type, V value) {
        throw Invariant.violation("%s has no order", type);
    }

    default int compare(SqlType type, V a, V b) {
        return KeyEncoding.encode(type, a).compareTo(KeyEncoding.encode(type, b));
    }

    /// An estimate of the heap that the value occupies.
    default long sizeBytes(V value) {
        return 48;
    }

    /// Whether the type wins when several of its category would do.
    default boolean isPreferred() {
        return false;
    }

    /// Whether parsing and printing are independent of the session.
    default boolean hasImmutableText(SqlType type) {
        return true;
    }

    /// The typmod for the number in `name(n)`. Empty if the type has no modifier.
    default OptionalInt typmod(int modifier) {
        return OptionalInt.empty();
    }

    /// Fits a value to the type's typmod, which is not negative.
    default V fit(SqlType type, V value, boolean explicit) {
        return value;
    }

    /// A cast from or to this type, beyond those through text that every type has.
    default @Nullable Conversion conversion(SqlType from, SqlType to) {
        return null;
    }

    /// `pg_type.typalign`.
    default char alignment() {
        return 'i';
    }

    /// `pg_type.typinput` without its `in`.
    default String codecPrefix(SqlType type) {
        return type.name() + "_";
    }
}
