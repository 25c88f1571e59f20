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

    private static final List<String> KEYWORDS =
            List.of(
                    "ad allballs am at bc d dow doy dst epoch h infinity isodow isoyear j jd julian m mm now on pm s t today tomorrow y yesterday"
                            .split(" ", -1));

    private CalendarNames() {}

    /// Whether the word, in lower case, means something in a date other than a time zone.
    static boolean isKeyword(String word) {
        return KEYWORDS.contains(word)
                || numberOf(word, MONTHS) != 0
                || numberOf(word, WEEKDAYS) != 0;
    }

    /// The position, from 1, of the name that the word spells or abbreviates; 0 if there is none.
    static int numberOf(String word, List<String> names) {
        String wanted =
                List.of("sept", "tues", "weds", "thur", "thurs").contains(word)
                        ? word.substring(0, 3)
                        : word;
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (name.equalsIgnoreCase(wanted)
                    || (wanted.length() == 3 && name.regionMatches(true, 0, wanted, 0, 3)))
                return i + 1;
        }
        return 0;
    }
}
