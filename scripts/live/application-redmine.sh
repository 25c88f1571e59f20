#!/usr/bin/env bash
# Redmine migrates its schema, and a project gets an issue that its search finds.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

[ -d /usr/share/redmine ] || skip "Redmine is not installed (Debian: redmine redmine-pgsql)"
begin_database
cp -rL /usr/share/redmine . 2>/dev/null || true # some of its links name files of an instance
cd redmine
mkdir -p instances/default/config
echo "production: {adapter: postgresql, url: '$url'}" | tee config/database.yml >instances/default/config/database.yml
# Debian's Gemfile looks for adapters only in the installed configuration, and refuses one that is named twice.
echo 'gem "pg" if dependencies.none? { |each| each.name == "pg" }' >Gemfile.local
export RAILS_ENV=production REDMINE_LANG=en SECRET_KEY_BASE=test
quietly bin/rake db:migrate
quietly bin/rake redmine:load_default_data
quietly bin/rails runner '
    User.current = User.find_by!(login: "admin")
    project = Project.create!(name: "Charts", identifier: "charts")
    Issue.create!(project: project, tracker: Tracker.first, author: User.current, subject: "A shoal is missing")
    abort "not found" unless Redmine::Search::Fetcher.new("shoal", User.current, ["issues"], nil).result_count == 1'
