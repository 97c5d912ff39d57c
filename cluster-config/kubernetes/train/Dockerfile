# Python with PyTorch, Java and Laconic, and the script: docker build -t train .
FROM python:3.12-slim
# torch.compile needs a C++ compiler on the CPU, and a C compiler on a GPU.
RUN apt-get update && apt-get install -y --no-install-recommends g++ && rm -rf /var/lib/apt/lists/*
COPY laconic_training-*.whl /wheels/
RUN pip install --no-cache-dir "$(ls /wheels/*.whl)[java,torch]"
# GKE mounts the GPU's driver here. Without it PyTorch finds no GPU, and a script may train on the CPU.
ENV LD_LIBRARY_PATH=/usr/local/nvidia/lib64
WORKDIR /srv
COPY train.py .
