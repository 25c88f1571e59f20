# Sourced after cluster.sh, for FeedClient.java. Gives
#   start_feed_client                          compiles and starts it against the cluster
#   begin_round TABLE SECONDS PAUSE READER     returns once its feeds are open
#   end_round                                  waits for the round's end; sets rate and p99

. "$root/scripts/jdk25.sh"
. "$root/scripts/build.sh"
require_jdk25

start_feed_client() {
    feed_classes=$(<"$(current_build)/classpath"):$work/classes
    "$JDK25/bin/javac" -proc:none -cp "$feed_classes" -d "$work/classes" "$root/scripts/live/clients/FeedClient.java"
    coproc client { feed_client; }
    background+=" $client_PID"
    disown
}

# It inlines as little as `capstan bench`. Otherwise its compiler takes more time than the feed, for minutes.
feed_client() {
    # shellcheck disable=SC2086
    exec "$JDK25/bin/java" -Xmx512m -XX:+UseSerialGC -XX:FreqInlineSize=50 -XX:InlineSmallCode=600 \
        --enable-native-access=ALL-UNNAMED -cp "$feed_classes" FeedClient ${servers//,/ }
}

begin_round() {
    echo "$*" >&"${client[1]}"
    read -rt 90 _ <&"${client[0]}" || fail "the feed of $1 did not open"
}

end_round() {
    read -rt 120 rate p99 <&"${client[0]}" || fail "the feed did not deliver every put"
}
