#!/usr/bin/env bash
# MediaWiki installs itself, and saves, edits, finds and exports a page of 1.5 MB. Its maintenance scripts need no web server.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_debian mediawiki mediawiki-classes php8.2-{cli,common,intl,mbstring,pgsql,xml} libargon2-1 libonig5 libsodium23
begin_database
LD_LIBRARY_PATH=$(printf '%s:' "$installed"/{usr/,}lib/*-linux-gnu)
export LD_LIBRARY_PATH=${LD_LIBRARY_PATH%:} MW_CONFIG_FILE=$work/LocalSettings.php
php=("$installed/usr/bin/php8.2" -n -d "extension_dir=$(echo "$installed"/usr/lib/php/2*)" -d allow_url_fopen=0)
for extension in ctype dom fileinfo iconv intl mbstring pgsql xml xmlreader; do php+=(-d "extension=$extension"); done
wiki() { "${php[@]}" "$installed/usr/share/mediawiki/maintenance/$1.php" "${@:2}"; }

quietly wiki install --dbtype postgres --dbserver "$sql_host" --dbport "$sql_port" --dbname "$database" --dbuser capstan \
    --dbpass unused --confpath "$work" --server "http://127.0.0.1:$(free_port)" --pass harbour-master-1 Harbour Admin
echo "\$wgCacheDirectory = \$wgUploadDirectory = '$work';" >>LocalSettings.php
seq 30000 | awk '{ print "At berth " $1 % 500 " the tide turned, and the pilot came." }' >page
for ending in lighthouse breakwater; do
    printf ' %s' $ending >>page
    quietly wiki edit --user Admin Logbook <page
    wiki getText Logbook >saved
    [ "$(<saved)" = "$(<page)" ] || fail "the page has changed"
done
quietly wiki runJobs
expect 'select count(*) from mediawiki.text where octet_length(old_text) > 1490000' 2
expect "select count(*) from mediawiki.text where textvector @@ to_tsquery('breakwater')" 1
[ "$(wiki dumpBackup --full --quiet | grep -c 'the tide turned')" = 60000 ] || fail "the export lacks a revision"
