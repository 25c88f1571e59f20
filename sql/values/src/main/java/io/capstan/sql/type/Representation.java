package io.capstan.sql.type;

/// The Java class of a type's values. Types that share it are ordered and stored alike.
enum Representation {
    BOOLEAN,
    /// Integers of every width, OIDs, and the counts of days or microseconds of `DateTimes`.
    LONG,
    /// A `BigDecimal` without a negative scale, or a `Double` for NaN and the infinities.
    DECIMAL,
    FLOAT,
    DOUBLE,
    STRING,
    /// A `String` whose trailing spaces do not count.
    PADDED_STRING,
    /// A `String` that [CollatedText] compares.
    COLLATED,
    BYTES,
    INTERVAL,
    UUID,
    JSON,
    /// Whatever the type's [TypeHandler] says.
    HANDLED,
    /// [ArrayValue].
    ARRAY,
    /// [RecordValue].
    RECORD
}
