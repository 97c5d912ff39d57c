# usage: sh start.sh SCRIPT ARGUMENT...      SCRIPT is a path in the image, or empty. The arguments are for laconic join.
#
# A script runs in its own folder, and may write there. The image and the ConfigMap are read-only, so each pod works on a copy.
set -eu
refuse() {
    echo "laconic: $1" >&2
    exit 2
}

command -v laconic >/dev/null || refuse "the image has no command laconic; build it on an image of cluster-config/image/Dockerfile"
[ -z "$1" ] || [ -f "$1" ] || refuse "the image has no script $1; --set-file script=FILE takes a file of your computer"
if [ ! -e /state/copied ]; then
    [ -z "$1" ] || cp -R "$(dirname "$1")/." .
    find /etc/laconic -maxdepth 1 -name '*.py' -exec cp -L {} . ';'
    touch /state/copied
fi
shift
exec laconic join "$@"
