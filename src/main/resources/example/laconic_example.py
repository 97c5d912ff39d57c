"""A small network learns which of three numbers is the largest. It makes its own data, so it needs no download."""

import sys
import time

import laconic

try:
    import torch
    from torch.utils.data import DataLoader, TensorDataset
except ModuleNotFoundError:
    raise SystemExit("this example needs PyTorch: pip install torch") from None

EPOCHS = 5
# An argument makes the steps as slow as those of a large model.
STEP_SECONDS = float(sys.argv[1]) if sys.argv[1:] else 0

device = "cuda" if torch.cuda.is_available() else "cpu"
torch.manual_seed(1)
inputs = torch.randn(7000, 20)
targets = inputs[:, :3].argmax(1)
loader = DataLoader(TensorDataset(inputs[:6000], targets[:6000]), batch_size=32, shuffle=True)

model = torch.nn.Sequential(torch.nn.Linear(20, 64), torch.nn.ReLU(), torch.nn.Linear(64, 3)).to(device)
optimizer = torch.optim.AdamW(model.parameters(), lr=0.01)
schedule = torch.optim.lr_scheduler.CosineAnnealingLR(optimizer, EPOCHS * len(loader))

with laconic.sync(model, optimizer, pace="own") as run:
    for epoch in run.epochs(EPOCHS):  # was: in range(EPOCHS)
        for x, y in run.shard(loader):  # was: in loader
            optimizer.zero_grad()
            loss = torch.nn.functional.cross_entropy(model(x.to(device)), y.to(device))
            loss.backward()
            time.sleep(STEP_SECONDS)
            optimizer.step()
            schedule.step()
            laconic.log(loss=loss)

if run.rank == 0:
    predicted = model(inputs[6000:].to(device)).argmax(1).cpu()
    print(f"test accuracy {(predicted == targets[6000:]).float().mean():.2f}")
