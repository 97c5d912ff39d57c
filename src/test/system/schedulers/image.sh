#!/usr/bin/env bash
# Runs the steps of cluster-config/image/Dockerfile without a registry, and writes DIR/laconic.tar for "kube.sh load".
# The base is made from Debian's packages, with conda-forge's Python and PyPI's PyTorch.
#
#   image.sh DIR [WHEEL]      DIR keeps the base and the layers for the next call. Without WHEEL, pip builds one.
#
# Needs root, micromamba, and: apt-get install buildah mmdebstrap
set -euo pipefail
mkdir -p -- "${1:?usage: image.sh DIR [WHEEL]}"
dir=$(cd -- "$1" && pwd)
root=$(cd -- "$(dirname -- "$0")/../../../.." && pwd)
buildah=(buildah --root "$dir/store" --runroot "$dir/run" --storage-driver overlay)

make_base() {
    local container files packages
    container=$("${buildah[@]}" from scratch)
    files=$("${buildah[@]}" mount "$container")
    mmdebstrap --quiet --variant=minbase trixie "$files"
    micromamba create --yes --prefix "$files/opt/python" --relocate-prefix /opt/python --always-copy \
        --override-channels --channel conda-forge python=3.15 pip
    # This machine's pip knows its index and its certificates. Without a GPU Triton is unused, and each node would store it twice.
    packages=$files/opt/python/lib/python3.15/site-packages
    python3 -m pip install --quiet --no-cache-dir --upgrade --target "$packages" --constraint "$root/.ci/python/current.txt" torch numpy
    rm -r -- "$packages/triton"
    "${buildah[@]}" config --env PATH=/opt/python/bin:/usr/sbin:/usr/bin "$container"
    "${buildah[@]}" commit --quiet --rm "$container" base
}

"${buildah[@]}" inspect --type image localhost/base &>/dev/null || make_base
rm -rf -- "$dir/context" "$dir/laconic.tar"
mkdir -- "$dir/context"
if [[ -n ${2:-} ]]; then
    cp -- "$2" "$dir/context"
else
    python3 -m pip wheel --quiet --no-deps --wheel-dir "$dir/context" "$root"
fi
"${buildah[@]}" build --isolation chroot --layers --pull-never --build-arg BASE=localhost/base \
    --file "$root/cluster-config/image/Dockerfile" --tag laconic "$dir/context"
"${buildah[@]}" push --quiet laconic "docker-archive:$dir/laconic.tar:laconic:0.3.0"
"${buildah[@]}" rmi --prune >/dev/null
