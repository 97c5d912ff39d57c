"""Builds the basic training script that the tests of single features vary."""

from textwrap import dedent, indent


def script(before="", epoch="", after="", *, interface="sync", models="model", given="", epochs=2, loader=None):
    """Lines `before` the training, at the end of each `epoch`, and `after` the training. given: further arguments."""
    loader = loader or "DataLoader(toy.numbered(32), 4, shuffle=True)"
    head = f"model = toy.network()\noptimizer = torch.optim.SGD(model.parameters(), 0.1, 0.9)\nloader = {loader}"
    if interface == "sync":
        loop = f"with laconic.sync({models}, optimizer, {given}) as run:\n    for epoch in run.epochs({epochs}):"
        batches = "run.shard(loader)"
    else:
        loop, batches = f"if True:\n    for epoch in range({epochs}):", f"laconic.steps({models}, loader, {given})"
    body = indent(f"toy.train(model, optimizer, {batches}, epoch)\n{dedent(epoch)}", " " * 8)
    return "\n".join([head, dedent(before), loop, body, dedent(after), "toy.record(final=model.state_dict())\n"])
