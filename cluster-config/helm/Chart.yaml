apiVersion: v2
name: laconic
description: Trains one PyTorch script on several pods, and outlives the loss of any of them.
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.31.0-0"
