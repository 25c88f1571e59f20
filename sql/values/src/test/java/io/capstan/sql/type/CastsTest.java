package io.capstan.sql.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What casts allow, and what they promise to the planner.
final class CastsTest {
    @ParameterizedTest
    @CsvSource({
        "int4, numeric, IMPLICIT",
        "int8, int2, ASSIGNMENT",
        "uuid, text, ASSIGNMENT",
        "text, uuid, EXPLICIT",
        "int4[], bool[], EXPLICIT"
    })
    void aCastIsAllowedFromItsContextOn(String from, String to, CastContext first) {
        for (CastContext context : CastContext.values())
            assertThat(Casts.find(TypeNames.parse(from), TypeNames.parse(to), context).isPresent())
                    .isEqualTo(context.compareTo(first) >= 0);
    }

    @Test
    void anAssignmentCutsOffOnlySpaces() {
        Cast assignment =
                Casts.find(SqlType.TEXT, TypeNames.parse("varchar(2)"), CastContext.ASSIGNMENT)
                        .orElseThrow();

        assertThat(assignment.apply("ab  ", TypeContext.UTC)).isEqualTo("ab");
        assertThatThrownBy(() -> assignment.apply("abc", TypeContext.UTC))
                .hasMessage("value too long for type character varying(2)");
        assertThat(explicit("text", "varchar(2)").apply("abc", TypeContext.UTC)).isEqualTo("ab");
    }

    @ParameterizedTest
    @CsvSource({
        "int4, int8, true",
        "varchar(3), text, true",
        "int8, int4, false",
        "text, bpchar, false",
        "text, varchar(3), false",
        "date, timestamp, false"
    })
    void aCastKeepsTheValueOnlyIfAllKeysStayTheSame(String from, String to, boolean keeps) {
        assertThat(explicit(from, to).keepsValue()).isEqualTo(keeps);
    }

    @ParameterizedTest
    @CsvSource({"unknown, date", "timestamp, timestamptz", "timestamptz[], text", "text, regclass"})
    void aCastThatReadsTheSessionIsNotImmutable(String from, String to) {
        assertThat(explicit(from, to).isImmutable()).isFalse();
    }

    private static Cast explicit(String from, String to) {
        return Casts.find(TypeNames.parse(from), TypeNames.parse(to), CastContext.EXPLICIT)
                .orElseThrow();
    }
}
