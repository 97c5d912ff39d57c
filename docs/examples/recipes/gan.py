"""A GAN learns to draw numbers around 3. It has two models, two optimizers, and no loader."""

import laconic
import torch
from torch import nn
from torch.nn.functional import softplus

torch.manual_seed(1)
generator = nn.Linear(1, 1)
critic = nn.Sequential(nn.Linear(1, 32), nn.LeakyReLU(), nn.Linear(32, 1))
of_critic = torch.optim.Adam(critic.parameters(), 0.01, betas=(0.5, 0.999))
of_generator = torch.optim.Adam(generator.parameters(), 0.005, betas=(0.5, 0.999))

with laconic.sync({"generator": generator, "critic": critic}, [of_critic, of_generator], pace="own") as run:
    for step in run.steps(2400):
        real, fake = 3 + torch.randn(64, 1), generator(torch.randn(64, 1))
        of_critic.zero_grad()
        (softplus(-critic(real)) + softplus(critic(fake.detach()))).mean().backward()
        of_critic.step()
        of_generator.zero_grad()
        softplus(-critic(fake)).mean().backward()
        of_generator.step()

if run.rank == 0:
    print(f"mean {generator.bias.item():.2f} after {run.step} steps")
