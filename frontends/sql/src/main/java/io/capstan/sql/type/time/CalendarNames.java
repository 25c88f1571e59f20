package io.capstan.sql.type.time;

import java.util.List;

/// The English names of months and weekdays.
public final class CalendarNames {
    public static final List<String> MONTHS =
            List.of(
                    "January",
                    "February",
                    "March",
                    "April",
                    "May",
                    "June",
                    "July",
                    "August",
                    "September",
                    "October",
                    "November",
                    "December");
    public static final List<String> WEEKDAYS =
            List.of("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday");

    private CalendarNames() {}

    /// The position, from 1, of the name that the word spells or abbreviates; 0 if there is none.
    public static int numberOf(String word, List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            if (word.length() >= 3 && names.get(i).regionMatches(true, 0, word, 0, word.length()))
                return i + 1;
        }
        return 0;
    }
}
