apiVersion: v2
name: quorate
description: Locks, leaders, keys and queues on Raft, with a console
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.25.0-0"
