package io.capstan.sql.binder;

import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Where the text of a statement names the user's types, and where it has literals of them. A view
/// depends on these types, and its text changes at these places when they or their labels are
/// renamed.
public final class TypeUses {
    /// Whether the statement reads text that stands for `pg_lsn`; see `LogPositions`.
    public boolean readsLogPositions;

    /// A type's name at a position of the text.
    public record Named(QualifiedName name, SqlType type) {}

    /// A string that was read as a value of a user's type.
    public record Literal(int position, String text, Object value, SqlType type) {}

    private final List<Named> names = new ArrayList<>();
    private final List<Literal> literals = new ArrayList<>();
    private final List<Literal> times = new ArrayList<>();
    private final Map<Integer, SqlType> rows = new TreeMap<>();
    private final Map<QualifiedName, Integer> collations = new LinkedHashMap<>();
    private final List<Integer> namedObjects = new ArrayList<>();
    private final List<Integer> callees = new ArrayList<>();
    private long literalBytes;
    private boolean any;

    /// How many views and defaults of parameters enclose what is being bound. Their texts are not
    /// the statement's.
    private int viewDepth;

    TypeUses() {}

    void noteName(QualifiedName name, SqlType type) {
        if (type.userType() == null) return;
        any = true;
        if (viewDepth == 0) names.add(new Named(name, type));
    }

    void noteRow(int position, SqlType type) {
        if (viewDepth == 0) rows.put(position, type);
    }

    /// The composite types that row constructors become, by the position of these.
    public Map<Integer, SqlType> rows() {
        return Collections.unmodifiableMap(rows);
    }

    void noteCollation(QualifiedName name, Collation collation) {
        if (collation.oid() < SqlCatalog.FIRST_USER_OID) return;
        any = true;
        if (viewDepth == 0) collations.put(name, collation.oid());
    }

    /// The oids of the user's collations, by their names.
    public Map<QualifiedName, Integer> collations() {
        return Collections.unmodifiableMap(collations);
    }

    void noteLiteral(int position, String text, Object value, SqlType type) {
        literalBytes += Values.sizeBytes(value);
        if (type.userType() != null && viewDepth == 0)
            literals.add(new Literal(position, text, value, type));
        else if (viewDepth == 0 && "DRT".indexOf(type.scalar().category()) >= 0)
            times.add(new Literal(position, text, value, type));
    }

    /// The dates, times and intervals, whose text means what the session's settings say.
    public List<Literal> times() {
        return List.copyOf(times);
    }

    /// A literal that names an object, such as a configuration of text search.
    void noteNamedObject(int oid) {
        any = true;
        noteObject(oid);
    }

    void noteObject(int oid) {
        if (viewDepth == 0 && !namedObjects.contains(oid)) namedObjects.add(oid);
    }

    void noteCall(ResolvedCall call) {
        FunctionDefinition.Owner extension = call.definition().extension();
        if (extension != null) noteNamedObject(extension.oid());
        if (viewDepth > 0 || !(call.definition().body() instanceof UserRoutine.Body body)) return;
        callees.add(body.identity().oid());
        noteObject(body.identity().oid());
    }

    /// The oid of the routine or operator for each call of a user's.
    public List<Integer> callees() {
        return List.copyOf(callees);
    }

    List<Integer> namedObjects() {
        return namedObjects;
    }

    <T> T insideView(Supplier<T> binding) {
        viewDepth++;
        try {
            return binding.get();
        } finally {
            viewDepth--;
        }
    }

    /// Whether the result depends on the catalog even if the statement reads no relation.
    boolean any() {
        return any;
    }

    public List<Named> names() {
        return List.copyOf(names);
    }

    public List<Literal> literals() {
        return List.copyOf(literals);
    }

    /// The size of the values of all literals.
    long literalBytes() {
        return literalBytes;
    }
}
