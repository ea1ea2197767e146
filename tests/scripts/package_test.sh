#!/usr/bin/env bash
# The Debian package holds a program that runs, a configuration that it takes, and names what it needs.
#   package_test.sh SCRIPTS_DIR LYNXDB HAS_PAGE     HAS_PAGE: 1 or 0
set -euo pipefail
scripts=$1 lynxdb=$2 has_page=$3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
fail() { echo "FAILED: $*"; exit 1; }

package=$("$scripts/package" --binary "$lynxdb" --output "$work" | tail -1)
[ -f "$package" ] || fail "no package at '$package'"
dpkg-deb -x "$package" "$work/root"
"$work/root/usr/bin/lynxdb" version | grep -q LynxDB || fail "the program does not run"
"$work/root/usr/bin/lynxdb" config validate --config "$work/root/etc/lynxdb/config.yaml" ||
  fail "the configuration is refused"
zgrep -q '^\.TH' "$work/root/usr/share/man/man1/lynxdb.1.gz" || fail "no manual page"
while IFS=: read -r page link; do
  [ -e "${page%/*}/$link" ] || fail "${page#"$work"/root} links to $link, which is not in the package"
done < <(grep -roP --include='*.md' '\]\(\K[\w./-]+\.(md|png|svg|yaml)(?=[)#])' "$work/root/usr/share/doc/lynxdb")
site=$work/root/usr/share/doc/lynxdb/manual
for file in index.html guide/install.html api/queries.html search/search_index.js assets/LICENSES.txt; do
  [ -s "$site/$file" ] || fail "the manual lacks $file"
done
hidden=$(find "$site" -type l -o ! -perm -o=r)
[ -z "$hidden" ] || fail "these files of the manual are links, or not readable by everyone: $hidden"
# What is commented out is the configuration of a cluster's node.
sed -n '/^# listen/,$s/^# \{0,1\}//p' "$work/root/etc/lynxdb/config.yaml" >"$work/node.yaml"
grep -q 'node_id' "$work/node.yaml" || fail "no example of a node"
"$work/root/usr/bin/lynxdb" config validate --config "$work/node.yaml" || fail "the example is refused"
stale=$(grep -noE 'lynxdb[_-][0-9]+\.[0-9]+\.[0-9]+' "$scripts"/../README.md "$scripts"/../docs/guide/*.md |
  grep -v "[_-]$(dpkg-deb -f "$package" Version)\$" || true)
[ -z "$stale" ] || fail "pages name the files of another version: $stale"
for library in preact @preact/signals-core uplot @codemirror/view @tanstack/virtual-core; do
  [ "$(grep -cx "== $library" "$work/root/usr/share/doc/lynxdb/LICENSES-OF-LIBRARIES")" = "$has_page" ] ||
    fail "the licence of $library belongs to programs with the web page"
done
needed=$(dpkg-deb -f "$package" Depends)
for name in 'libc6 (>= 2' 'libcurl4t64 | libcurl4' 'libssl3t64 | libssl3'; do
  [[ $needed == *"$name"* ]] || fail "'$name' is not among what it needs: $needed"
done
# systemd gives up a service that ends five times in ten seconds, unless the limit is off.
unit=$work/root/lib/systemd/system/lynxdb.service
sed -n '/^\[Unit\]/,/^\[Service\]/p' "$unit" | grep -qx 'StartLimitIntervalSec=0' ||
  fail "systemd would give up after some quick failures"
! grep -E '^Exec[A-Za-z]*=' "$unit" | grep -vE '=(/usr/bin/lynxdb|/bin/sh) ' ||
  fail "the unit runs a program that a minimal system may lack"
grep -qx 'Restart=always' "$unit" || fail "systemd would not restart it"
sed -n '/^```ini$/,/^```$/p' "$work/root/usr/share/doc/lynxdb/small-cluster.md" | grep -v '^```' |
  diff "$unit" - || fail "the guide shows another unit"
follow_settings=$(sed -n 's/^EnvironmentFile=//p' "${unit%/*}/lynxdb-follow.service")
[ "$(stat -c %a "$work/root$follow_settings")" = 600 ] || fail "others could read the follower's API key"
dpkg-deb -I "$package" conffiles | grep -qx "$follow_settings" || fail "an upgrade would replace $follow_settings"
dpkg-deb --ctrl-tarfile "$package" | tar -x -C "$work" ./postinst ./prerm
sh -n "$work/postinst" && sh -n "$work/prerm"

(cd "$work" && sha256sum --quiet -c lynxdb-*.tar.gz.sha256) || fail "the archive's checksum is wrong"
tar -xzf "$work"/lynxdb-*.tar.gz -C "$work"
archived=$(echo "$work"/lynxdb-*/lynxdb)
"$archived" version | grep -q LynxDB || fail "the program of the archive does not run"
diff -rq "$site" "${archived%/*}/manual" || fail "the archive has another manual than the package"

# Libraries are linked statically by `release` alone, but what this code asks of glibc shows here, too. What
# is built where glibc is later asks for more by itself.
if [ "$(getconf GNU_LIBC_VERSION)" = 'glibc 2.36' ]; then
  new=$("$scripts/check-portable" "$lynxdb" 2>&1 >/dev/null | grep -A1 GLIBC_ || true)
  [ -z "$new" ] || fail "the program would not start where glibc is 2.34: $new"
fi
echo "ok"
