# Laconic with Java, Python and PyTorch, for the Helm chart and for a permanent cluster. In the sources' root:
#
#   pip wheel --no-deps --wheel-dir cluster-config/image .
#   docker build --tag laconic:0.3.0 cluster-config/image
#
# BASE may be any image of Debian 13 or Ubuntu with Python 3.12 or newer, and pip. A PyTorch that it has is kept.
ARG BASE=python:3.15-slim-trixie
FROM $BASE

# This Java has the vector module, which the fast kernels need. torch.compile needs g++.
# OpenShift runs an image as any user, in the group 0.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends openjdk-25-jre-headless g++ \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --create-home laconic \
    && chgrp 0 /home/laconic && chmod g=u /home/laconic

# Further packages for your scripts, as in --build-arg PACKAGES="transformers accelerate".
ARG PACKAGES=""
# PyTorch's default build is for CUDA 13, which needs the driver 580 and lacks the V100 and older cards. For CUDA 12, give
# --build-arg TORCH_INDEX=https://download.pytorch.org/whl/cu126.
ARG TORCH_INDEX=""
ARG PIP_BREAK_SYSTEM_PACKAGES=1
RUN python3 -m pip install --no-cache-dir ${TORCH_INDEX:+--index-url $TORCH_INDEX} torch \
    && python3 -m pip install --no-cache-dir numpy $PACKAGES

# A base may lack Python's bytecode, and a pod's root is read-only. Each start would then compile these modules again.
RUN python3 -c 'import numpy, torch, torch._dynamo'

# The first join makes an archive of Java's classes, and holds a lock meanwhile. Else each new pod would do that.
COPY laconic_training-*.whl /tmp/
RUN python3 -m pip install --no-cache-dir /tmp/laconic_training-*.whl \
    && package=$(python3 -c 'import laconic; print(laconic.__path__[0])') \
    && XDG_CACHE_HOME=/tmp laconic join --help >/dev/null \
    && flock "$package/laconic" true \
    && mv /tmp/laconic/classes/*-25.jsa "$package/laconic-25.jsa" \
    && rm -rf /tmp/*

# GKE mounts the GPU's driver here. Without it PyTorch finds no GPU.
ENV LD_LIBRARY_PATH=/usr/local/nvidia/lib64${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
# A user without a line in /etc/passwd has no home and no name. PyTorch asks for both.
ENV HOME=/home/laconic USER=laconic
USER 10001:10001
WORKDIR /home/laconic
ENTRYPOINT ["laconic"]
