package io.capstan.transfer.read;

/// How the fields of a row are written.
///
/// - `separator`: between two fields.
/// - `quotes`: a field in double quotes may hold separators, line ends, and two quotes for one. A
///   quote elsewhere is a quote, as in `5" pipe`.
/// - `escapes`: a backslash begins an escape, as MySQL and PostgreSQL write them.
/// - `trim`: blanks around a field do not belong to it.
record FieldSyntax(char separator, boolean quotes, boolean escapes, boolean trim) {
    FieldSyntax withSeparator(char other) {
        return new FieldSyntax(other, quotes, escapes, trim);
    }

    /// The separator as `--separator` takes it.
    static String name(char separator) {
        return separator == '\t' ? "tab" : "'" + separator + "'";
    }
}
