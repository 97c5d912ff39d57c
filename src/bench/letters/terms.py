"""The terms of the race, which are the same for all sides."""

HOSTS = 4
STEP_SECONDS = 0.15
FORWARD_SECONDS = STEP_SECONDS / 3
TARGET = 2.25
SEEDS = (1, 2, 3)
TUNING_SEED = 7
PROBE_SEED = 0  # of short runs that only time the exchanges on a link

# Bits a second of each link, by its bits for each parameter and step.
UNEQUAL = "0.2-unequal"  # the link of 0.2 bits, between hosts with the SPEEDS
LINKS = {"0.04": 112_000, "0.2": 560_000, "2": 5_600_000, UNEQUAL: 560_000}
# at four steps a second
LINKS_FOR_GPT2 = {"0.04": "20 Mbit/s", "0.2": "100 Mbit/s", "2": "1 Gbit/s", UNEQUAL: "100 Mbit/s"}
SPEEDS = (1, 0.5, 0.34, 0.2)
ONE_PORT = "one-port"  # the name of Laconic's runs in which only the first host opens a port
# No limit and no padding of steps. A rival's loss is the same as on any link.
FREE = "free"

SIDES = {
    "blocking": "local SGD",
    "overlapped": "local SGD, overlapped",
    "power-sgd": "DDP with PowerSGD",
    "torchft": "DiLoCo of torchft",
    "laconic": "Laconic",
}
RIVALS = [side for side in SIDES if side != "laconic"]
