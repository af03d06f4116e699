#!/usr/bin/env bash
# Runs ruff, ESLint and shellcheck on every Python, TypeScript, JavaScript and shell file that .ci/lint/exempt.txt does not list.
# Runs Redocly on the OpenAPI document.
# Installs missing linters under artifacts/lint. A linter that cannot be installed is reported as skipped; with CI=true, that is a failure.
#   ./lint.sh                                          exit code 0 unless a linter failed
#   ./lint.sh --list python|javascript|shell|openapi   prints the files that would be checked
set -uo pipefail
cd "$(dirname "$0")" || exit 1

ruff_version=0.16.9
shellcheck_version=0.9.0
config=.ci/lint
tools=$PWD/artifacts/lint
passed=0 failed=0 skipped=0

# Git is not used, so the result is the same in a copy without history. The pruned directories are those of .gitignore.
candidates() {
  find . -type d \( -name .git -o -name .vs -o -name .idea -o -name .vscode -o -name .venv -o -name bin -o -name obj -o -name data \
    -o -name artifacts -o -name TestResults -o -name node_modules -o -path './clients/*/dist' -o -path './clients/*/build' \) -prune \
    -o -type f ! -path ./clients/typescript/test/readme.ts -print | cut -c3- | grep -vxF -f <(tr -d '\r' <$config/exempt.txt) | LC_ALL=C sort
}

list() { # language
  local file language first
  while IFS= read -r file; do
    language=
    case ${file##*/} in
      *.py | *.pyi) language=python ;;
      *.ts | *.tsx | *.mts | *.cts | *.js | *.jsx | *.mjs | *.cjs) language=javascript ;;
      *.sh | *.bash) language=shell ;;
      openapi.json) language=openapi ;;
      *.*) ;;
      *)
        IFS= read -r -n 100 first <"$file"
        [[ $first =~ ^#!.*[/\ ](ba|da|k)?sh($|\ ) ]] && language=shell
        [[ $first =~ ^#!.*[/\ ]python ]] && language=python
        [[ $first =~ ^#!.*[/\ ]node($|\ ) ]] && language=javascript
        ;;
    esac
    if [ "$language" = "$1" ]; then printf '%s\n' "$file"; fi
  done < <(candidates)
}

has() { command -v "$1" >/dev/null 2>&1; }

has_version() { # command, version
  [[ $("$1" --version 2>/dev/null)$'\n' == *" $2"$'\n'* ]]
}

from_conda_forge() { # package, version
  has micromamba && rm -rf "${tools:?}/$1" && micromamba create -y -q -p "$tools/$1" -c conda-forge "$1=$2" >/dev/null
}

# Each installer prefers the pinned version, and accepts another one on PATH only if the pinned one cannot be installed.
install_ruff() {
  PATH=$tools/ruff/bin:$PATH
  has_version ruff $ruff_version || from_conda_forge ruff $ruff_version ||
    { has python3 && python3 -m pip install -q --disable-pip-version-check --upgrade --target "$tools/ruff" "ruff==$ruff_version"; }
  hash -r
  has ruff
}

install_shellcheck() {
  PATH=$tools/shellcheck/bin:$PATH:$tools/debian/usr/bin
  has_version shellcheck $shellcheck_version || from_conda_forge shellcheck $shellcheck_version || has shellcheck ||
    (has apt-get && mkdir -p "$tools/debian" && cd "$tools/debian" && apt-get download -qq shellcheck && dpkg-deb -x shellcheck_*.deb .)
  hash -r
  shellcheck --version >/dev/null 2>&1
}

install_eslint() {
  has node && mkdir -p "$tools/eslint" && cp $config/{package.json,package-lock.json,eslint.config.mjs} "$tools/eslint" || return
  cmp -s $config/package-lock.json "$tools/eslint/installed" && return
  has npm && (cd "$tools/eslint" && rm -f installed && npm ci --include=dev --no-audit --no-fund --ignore-scripts --loglevel=error >/dev/null &&
    cp package-lock.json installed)
}

# One lock file pins both tools.
install_redocly() { install_eslint; }

run_redocly() {
  REDOCLY_TELEMETRY=off REDOCLY_SUPPRESS_UPDATE_NOTICE=true \
    node "$tools/eslint/node_modules/@redocly/cli/bin/cli.js" lint --config $config/redocly.yaml --format stylish "$@"
}

run_ruff() { ruff check --quiet --no-cache --config $config/ruff.toml -- "$@"; }

run_eslint() { node "$tools/eslint/node_modules/eslint/bin/eslint.js" --config "$tools/eslint/eslint.config.mjs" --max-warnings 0 -- "$@"; }

run_shellcheck() {
  local status=0
  shellcheck --external-sources --source-path=SCRIPTDIR -- "$@" || status=1
  # ShellCheck has no rule for line length.
  LC_ALL=C.UTF-8 grep -HnE '^.{161}' -- "$@" | cut -d: -f1,2 | sed 's/$/: line is longer than 160 columns/' | grep . && status=1
  return $status
}

lint() { # linter, language
  local files=() file
  while IFS= read -r file; do files+=("$file"); done < <(list "$2")
  if [ ${#files[@]} -eq 0 ]; then
    echo "$1: no files to check"
  elif "install_$1"; then
    if "run_$1" "${files[@]}"; then
      echo "$1: passed (files: ${#files[@]})"
      passed=$((passed + 1))
    else
      echo "$1: failed"
      failed=$((failed + 1))
    fi
  elif [ "${CI:-}" = true ]; then
    echo "$1: failed, because it could not be installed and CI=true"
    failed=$((failed + 1))
  else
    echo "$1: skipped, because it could not be installed"
    skipped=$((skipped + 1))
  fi
}

case "$*" in
  "") ;;
  "--list python" | "--list javascript" | "--list shell" | "--list openapi") list "$2"; exit ;;
  *) echo "Usage: ./lint.sh [--list python|javascript|shell|openapi]" >&2; exit 2 ;;
esac

lint ruff python
lint eslint javascript
lint shellcheck shell
lint redocly openapi
echo "Linters: $passed passed, $failed failed, $skipped skipped"
[ $failed -eq 0 ]
