package io.capstan.sql.type.time;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneRules;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The abbreviations of time zones, with the meanings that PostgreSQL gives them by default: `IST`
/// is Israel's, and `CST` is America's.
public final class ZoneAbbreviations {
    /// Each line has an offset, or a region if the offset has changed over the years, and its
    /// names.
    private static final String TABLE =
            """
            -11:00 nut
            -10:00 hst taht
            -09:30 mart
            -09:00 akst gamt
            -08:00 akdt pst
            -07:00 mst pdt
            -06:00 cst galt mdt
            -05:00 act cdt cot est pet
            -04:00 amt ast bot edt
            -03:30 nft nst
            -03:00 adt bra brt clst gft pmst pyst uyt wgt
            -02:30 ndt
            -02:00 brst fnt pmdt uyst wgst
            -01:00 azot egt fnst
            +00:00 azost egst gmt uct ut utc wet z zulu
            +01:00 bst cet met mez wat wetdst
            +02:00 bdst cest cetdst eet ist mest mesz metdst sast
            +03:00 eat eest eetdst fet idt
            +03:30 irt
            +04:00 msd mut ret sct
            +04:30 aft
            +05:00 must mvt pkt tft tjt uzt
            +05:45 npt
            +06:00 almt bdt btt kgst pkst uzst xjt yekst
            +06:30 mmt
            +07:00 almst cxt ict wast
            +08:00 awst bnt bort cct hkt myt pht wadt
            +08:45 acwst
            +09:00 awsst jayt jst kst pwt ulast wdt
            +09:30 acst cast
            +10:00 aest chut ddut kdt ligt mpt pgt trut yapt
            +10:30 acdt acsst cadt lhst sadt
            +11:00 aedt aesst pont vut
            +12:00 fjt gilt mht nzst nzt tvt wakt wft
            +12:45 chast
            +13:00 fjst nzdt tot
            +13:45 chadt
            America/Argentina/Buenos_Aires arst art
            America/Asuncion pyt
            America/Caracas vet
            America/Guyana gyt
            America/Santiago clt
            Antarctica/Davis davt
            Antarctica/Mawson mawt
            Asia/Anadyr anast anat
            Asia/Ashgabat tmt
            Asia/Baku azst azt
            Asia/Bishkek kgt
            Asia/Colombo lkt
            Asia/Irkutsk irkst irkt
            Asia/Kamchatka petst pett
            Asia/Krasnoyarsk krast krat
            Asia/Magadan magst magt
            Asia/Novosibirsk novst novt
            Asia/Omsk omsst omst
            Asia/Singapore sgt
            Asia/Tbilisi gest get
            Asia/Ulaanbaatar ulat
            Asia/Vladivostok vlast vlat
            Asia/Yakutsk yakst yakt
            Asia/Yekaterinburg yekt
            Asia/Yerevan amst
            Atlantic/Stanley fkst fkt
            Australia/Lord_Howe lhdt
            Europe/Moscow msk
            Europe/Volgograd volt
            Indian/Chagos iot
            Pacific/Easter easst east
            Pacific/Fakaofo tkt
            Pacific/Kiritimati lint
            Pacific/Kosrae kost
            Pacific/Rarotonga ckt
            """;

    private static final Map<String, String> ZONES = index();

    private static final List<String> SUMMER_TIMES =
            words(
                    "acdt acsst adt aedt aesst akdt almst awsst azost bdst brst bst cadt cdt cest cetdst chadt clst edt eest"
                            + " eetdst egst fjst fnst idt kdt kgst mdt mest mesz metdst msd must ndt nzdt pdt pkst pmdt pyst sadt ulast uyst uzst wadt wdt wetdst wgst yekst");

    /// Those that the zone database prints, with the hours east that the ambiguous ones have there.
    /// Other zones print their offset.
    private static final List<String> PRINTED =
            words(
                    "ACDT ACST ADT-3 AEDT AEST AKDT AKST AST-4 AWST BST1 CAT CDT CEST CET CST ChST EAT EDT EEST EET EST GMT HDT"
                            + " HKT HST IDT IST JST KST MDT MSD MSK MST NDT NST NZDT NZST PDT PKT PST SAST SST-11 UTC WAT WEST WET WIB WIT WITA");

    /// Standard and summer time, for each hour east of Greenwich.
    private static final List<String> EUROPE = words("WET WEST CET CEST EET EEST MSK MSD");

    /// The same for each hour west, from the fourth on.
    private static final List<String> NORTH_AMERICA =
            words("AST ADT EST EDT CST CDT MST MDT PST PDT");

    /// The JDK gives these also for the summer times that their zones once had.
    private static final List<String> WITHOUT_SUMMER_NAME = words("MSK KST");

    /// Later than every change of a standard time that the JDK knows.
    private static final Instant AFTER_ALL_CHANGES = Instant.parse("2200-01-01T00:00:00Z");

    private ZoneAbbreviations() {}

    public static List<String> names() {
        return List.copyOf(ZONES.keySet());
    }

    /// Whether this abbreviation of a fixed offset, in lower case, is one of summer time.
    public static boolean isSummerTime(String name) {
        return SUMMER_TIMES.contains(name);
    }

    /// What the zone's time is called at the instant.
    public static String at(long instant, ZoneId zone) {
        int seconds = DateTimes.offsetSeconds(instant, zone);
        if (zone instanceof ZoneOffset)
            return seconds == 0 ? "UTC" : DateTimeText.offset(seconds, false);
        Instant moment = DateTimes.javaInstant(instant);
        if (!zone.getRules().isFixedOffset()
                && zone.getRules().previousTransition(moment.plusSeconds(1)) == null
                && seconds % 900 != 0) return "LMT";
        String name = DateTimeFormatter.ofPattern("zzz", Locale.US).format(moment.atZone(zone));
        // The zone database has no name for Sri Lanka's time, and the JDK's would be read as
        // Israel's.
        if (!fits(name, moment, zone.getRules()) || zone.getId().equals("Asia/Colombo"))
            name = formerName(name, moment, zone);
        return PRINTED.contains(name) || PRINTED.contains(name + seconds / 3600)
                ? name
                : DateTimeText.offset(seconds, false).replace(":", "");
    }

    /// The JDK knows only a zone's present names. With another offset, they would be read as
    /// another time.
    private static boolean fits(String name, Instant moment, ZoneRules rules) {
        if (rules.getStandardOffset(moment).equals(rules.getStandardOffset(AFTER_ALL_CHANGES))
                && hasUsualSummerTime(moment, rules)
                && !(rules.isDaylightSavings(moment) && WITHOUT_SUMMER_NAME.contains(name)))
            return true;
        return find(name)
                .filter(named ->
                        named.getRules().getStandardOffset(moment).equals(rules.getOffset(moment)))
                .isPresent();
    }

    private static boolean hasUsualSummerTime(Instant moment, ZoneRules rules) {
        return !rules.isDaylightSavings(moment)
                || rules.getDaylightSavings(moment).toMinutes() == 60;
    }

    /// Empty if it is unknown.
    private static String formerName(String present, Instant moment, ZoneId zone) {
        ZoneRules rules = zone.getRules();
        int seconds = rules.getStandardOffset(moment).getTotalSeconds();
        if (seconds % 3600 != 0 || !hasUsualSummerTime(moment, rules)) return "";
        boolean isAmerican = NORTH_AMERICA.contains(present);
        if (!isAmerican && !EUROPE.contains(present) && !zone.getId().startsWith("Europe/"))
            return "";
        List<String> names = isAmerican ? NORTH_AMERICA : EUROPE;
        int index =
                2 * (isAmerican ? -seconds / 3600 - 4 : seconds / 3600)
                        + (rules.isDaylightSavings(moment) ? 1 : 0);
        if (index < 0 || index >= names.size()) return "";
        return names.get(index).equals("MSK") && !fits("MSK", moment, rules)
                ? ""
                : names.get(index);
    }

    private static List<String> words(String text) {
        return List.of(text.split(" ", -1));
    }

    static Optional<ZoneId> find(String name) {
        return Optional.ofNullable(ZONES.get(name.toLowerCase(Locale.ROOT))).map(ZoneId::of);
    }

    private static Map<String, String> index() {
        Map<String, String> zones = new TreeMap<>();
        for (String line : TABLE.lines().toList()) {
            List<String> words = List.of(line.split(" ", -1));
            words.stream().skip(1).forEach(name -> zones.put(name, words.getFirst()));
        }
        return Collections.unmodifiableMap(zones);
    }
}
