package io.capstan.sql.error;

import org.jspecify.annotations.Nullable;

/// Ends a statement with an error for the client.
///
/// The code that detects the error gives the state and the message. Its callers add what only they
/// know, such as the position; these methods change the exception and return it.
public final class SqlException extends RuntimeException {
    /// The position of an error that does not point into the statement.
    public static final int NO_POSITION = 0;

    private static final long serialVersionUID = 1;

    /// Further lines of CONTEXT are left out.
    private static final int MAX_CONTEXT_LENGTH = 64 << 10;

    private final SqlState state;
    private final String message;
    private int position = NO_POSITION;
    private @Nullable String detail;
    private transient @Nullable FailingRow row;
    private @Nullable String hint;
    private @Nullable String context;
    private @Nullable String raisedCode;
    private @Nullable String internalQuery;
    private int internalPosition = NO_POSITION;
    private @Nullable String schema;
    private @Nullable String table;
    private @Nullable String column;
    private @Nullable String constraint;
    private @Nullable String dataType;
    private @Nullable String routine;

    private Reason reason = Reason.NONE;
    private @Nullable String detailWithoutValues;

    /// Tells apart errors that share a state. Code asks for this, and never reads the message.
    public enum Reason {
        NONE,
        /// An enum has no such label.
        UNKNOWN_LABEL,
        /// The undefined object is of a kind that no catalog has, such as a setting.
        NOT_OF_CATALOG,
        /// No index fits an `ON CONFLICT`.
        NO_ARBITER
    }

    public SqlException(SqlState state, String message) {
        this(state, message, null);
    }

    public SqlException(SqlState state, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.state = state;
        this.message = message;
    }

    /// Refuses a feature by name: "`feature` is not supported".
    public static SqlException unsupported(String feature) {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, feature + " is not supported");
    }

    /// Points at a character of the statement, counted from 1. The first position given stays,
    /// because the innermost caller knows the most exact one.
    public SqlException at(int characterPosition) {
        if (position == NO_POSITION) {
            position = characterPosition;
        }
        return this;
    }

    /// Removes a position that points into a text the client did not send, such as a view.
    public SqlException withoutPosition() {
        position = NO_POSITION;
        return this;
    }

    public SqlException withDetail(@Nullable String text) {
        detail = text;
        return this;
    }

    public SqlException withHint(String text) {
        hint = text;
        return this;
    }

    /// Says what was in progress, for example `COPY accounts, line 3`.
    public SqlException withContext(String text) {
        context = text;
        return this;
    }

    /// Adds what was in progress around that, as the error leaves a function.
    public SqlException addContext(String line) {
        if (context == null) context = line;
        else if (context.length() < MAX_CONTEXT_LENGTH) context += "\n" + line;
        return this;
    }

    /// Says that the position is in the text of a function, which was parsed behind a prefix.
    public SqlException inInternalQuery(String text, int prefixLength) {
        if (position == NO_POSITION || internalQuery != null) return this;
        internalQuery = text;
        internalPosition = Math.max(1, position - prefixLength);
        return withoutPosition();
    }

    /// For RAISE, which takes any code. The [#state] stays, so the engine never takes it for its
    /// own.
    public SqlException withCode(String code) {
        raisedCode = code;
        return this;
    }

    /// The SQLSTATE that the client gets.
    public String code() {
        return raisedCode == null ? state.code() : raisedCode;
    }

    public @Nullable String internalQuery() {
        return internalQuery;
    }

    public int internalPosition() {
        return internalPosition;
    }

    public SqlException withTable(@Nullable String schemaName, @Nullable String tableName) {
        schema = schemaName;
        table = tableName;
        return this;
    }

    public SqlException withColumn(String name) {
        column = name;
        return this;
    }

    public SqlException withDataType(String name) {
        dataType = name;
        return this;
    }

    public @Nullable String dataType() {
        return dataType;
    }

    /// Names the function in PostgreSQL's source by which drivers recognize this error.
    public SqlException withRoutine(String name) {
        routine = name;
        return this;
    }

    public @Nullable String routine() {
        return routine;
    }

    public SqlException withConstraint(String name) {
        constraint = name;
        return this;
    }

    @Override
    public String getMessage() {
        return message;
    }

    public SqlState state() {
        return state;
    }

    public int position() {
        return position;
    }

    public @Nullable String detail() {
        return detail;
    }

    public @Nullable String hint() {
        return hint;
    }

    public @Nullable String context() {
        return context;
    }

    public @Nullable String schema() {
        return schema;
    }

    public @Nullable String table() {
        return table;
    }

    public @Nullable String column() {
        return column;
    }

    public @Nullable String constraint() {
        return constraint;
    }

    /// Makes the row the detail.
    public SqlException withRow(FailingRow failing) {
        row = failing;
        return withDetail(failing.detail());
    }

    public @Nullable FailingRow row() {
        return row;
    }

    public SqlException because(Reason why) {
        reason = why;
        return this;
    }

    public Reason reason() {
        return reason;
    }

    /// The detail for a role that may not see the values in the usual one.
    public SqlException withDetailWithoutValues(String text) {
        detailWithoutValues = text;
        return this;
    }

    public @Nullable String detailWithoutValues() {
        return detailWithoutValues;
    }
}
