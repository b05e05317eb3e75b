#!/usr/bin/env bash
# Installs the npm packages of package-lock.json without running their install scripts. tools.sh calls this script.
set -euo pipefail
install_packages() { npm ci --ignore-scripts --no-audit --no-fund; }
install_packages

# From a Git URL, talos-openstack is compiled by its install script, which npm 11 has skipped. So compile the locked commit here.
package=$PWD/node_modules/talos-openstack
if [ ! -d "$package" ] || [ -d "$package/dist" ]; then exit 0; fi
locked=$(node -p 'require("./package-lock.json").packages["node_modules/talos-openstack"].resolved')
url=${locked%#*}
url=${url#git+}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# For github.com and gitlab.com, npm records an SSH URL even if it uses HTTPS.
git clone --quiet --no-checkout "$url" "$work" ||
  git clone --quiet --no-checkout "https://${url#ssh://git@}" "$work"
cd "$work"
git checkout --quiet "${locked##*#}"
NODE_ENV=development install_packages
npm run --silent dist
cp -R dist "$package/"
